package conformance.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import conformance.graph.BranchCensus;
import conformance.graph.GraphWriter;
import conformance.graph.Instances;
import conformance.internals.BusyExpressions;
import conformance.internals.EventGuard.Refusal;
import conformance.internals.Failure;
import conformance.internals.Spec;
import conformance.internals.SpecState;
import conformance.protocol.Input;
import conformance.protocol.Json;
import conformance.protocol.Model;
import conformance.protocol.Property;
import conformance.protocol.Replies;
import conformance.protocol.Request;
import conformance.protocol.ValueTable;
import conformance.search.Advance;
import conformance.search.Batch;
import conformance.search.Corrections;
import conformance.search.Matches;
import conformance.search.ShortestPath;
import conformance.search.Steps;
import conformance.search.Transitions;
import conformance.search.WhatIf;
import conformance.search.WhyNot;
import conformance.simulation.BehaviourWriter;
import conformance.simulation.StateSpace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/** Reads requests and writes replies to stdout. harness/evaluator/README.md describes the protocol. */
public final class Server {

  private final Replies replies;
  private final Map<Integer, Request> pending = new ConcurrentHashMap<>();
  private Model model;
  private StateSpace space;

  public Server(String mark) {
    replies = new Replies(mark);
  }

  public void run(InputStream requests) throws IOException, InterruptedException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(requests, UTF_8), 1 << 16);
    ExecutorService workers = null;
    replies.send(0, "ready", true);
    try {
      for (String line; (line = lines.readLine()) != null; ) {
        Input in = new Input(line);
        int id = in.number();
        String method = in.word();
        if (method.equals("close")) break;
        if (method.equals("cancel")) cancel(id);
        else if (method.equals("locate")) replies.send(0, "location", locate());
        else if (method.equals("load")) {
          int threads = in.number("threads");
          workers = Executors.newFixedThreadPool(threads);
          model = new Model(in);
          if (threads > 1) model.spec.prepareForThreads();
          in.end();
        } else submit(new Request(replies, id, method, in), workers);
      }
    } finally {
      if (workers != null) {
        workers.shutdown();
        workers.awaitTermination(Long.MAX_VALUE, TimeUnit.SECONDS);
      }
      Spec.finish();
    }
  }

  /** The methods of the service. Each reads all fields of its request, and returns its answer. */
  private Object dispatch(Request request) throws InterruptedException {
    switch (request.method) {
      case "search":
        return new Batch(model, request).search();
      case "advance":
        return new Advance(new Batch(model, request), request.in).answer();
      case "steps":
        return Steps.answer(new Batch(model, request), request.in);
      case "whatIf":
        return WhatIf.answer(new Batch(model, request), request);
      case "whyNot":
        return WhyNot.answer(new Batch(model, request), request);
      case "states":
      case "path":
        return new Matches(new Batch(model, request)).answer(request);
      case "correct":
        return Corrections.answer(new Batch(model, request), request);
      case "transitions":
        return new Transitions(new Batch(model, request)).answer(request);
      case "shortest":
        return new ShortestPath(new Batch(model, request), request).answer();
      case "evaluate":
        return evaluate(request.in);
      case "tabulate":
        return Tabulation.answer(model.spec, request.in);
      case "instances":
        return Instances.answer(model, request.in);
      case "explore":
        return new GraphWriter(model, request).answer(request.in);
      case "expand":
        return new GraphWriter(model, request).expand(request.in);
      case "branches":
        return new BranchCensus(model, request.in).answer(request.in);
      case "walk":
      case "follow":
        return new BehaviourWriter(space(), request.in).answer(request);
      default:
        throw new IllegalArgumentException("unknown method " + request.method);
    }
  }

  private Object locate() throws InterruptedException {
    List<String> definitions = new ArrayList<>();
    for (Property property : model.properties) definitions.add(property.definition);
    return BusyExpressions.sample(definitions);
  }

  private synchronized StateSpace space() {
    if (space == null) space = new StateSpace(model);
    return space;
  }

  private Object evaluate(Input in) {
    String definition = in.word("definition");
    SpecState state = model.spec.stateOf(((TupleValue) in.value("state")).elems, 0);
    Value value = model.spec.value(definition, state, null, in.value("given"));
    ValueTable table = new ValueTable();
    return Json.object("value", table.index(value), "values", table.entries);
  }

  private void submit(Request request, ExecutorService workers) {
    pending.put(request.id, request);
    workers.execute(
      new Runnable() {
        @Override
        public void run() {
          answer(request);
        }
      }
    );
  }

  /** Ends every request with an answer or an error. */
  private void answer(Request request) {
    request.begin();
    try {
      Request.checkCancelled();
      Object answer = dispatch(request);
      request.in.end();
      request.sendAnswer(answer);
    } catch (Request.Cancelled cancelled) {
      replies.send(request.id, "error", Json.object("cause", "cancelled"));
    } catch (Refusal refusal) {
      Map<String, Object> call = Json.object("name", refusal.name, "operator", refusal.operator, "kind", refusal.kind);
      call.put("parts", request.sentParts);
      replies.send(request.id, "error", Json.object("cause", "refusal", "call", call));
    } catch (InterruptedException | RuntimeException | Error error) {
      replies.send(request.id, "error", describe(error));
    } finally {
      pending.remove(request.id);
    }
  }

  private Map<String, Object> describe(Throwable error) {
    try {
      if (Failure.isOutOfMemory(error)) return Json.object("cause", "memory");
      if (error instanceof Failure || Failure.isFromTlc(error)) {
        return Json.object("cause", "evaluation", "failure", model.describe(Failure.of(error)));
      }
    } catch (OutOfMemoryError full) {
      return Json.object("cause", "memory");
    } catch (RuntimeException | Error other) {
      // Without a reply, the client would wait until its time limit.
      other.printStackTrace();
    }
    error.printStackTrace();
    return Json.object("cause", "bug", "message", error.toString());
  }

  private void cancel(int id) {
    Request request = pending.get(id);
    if (request != null) request.isCancelled = true;
  }
}
