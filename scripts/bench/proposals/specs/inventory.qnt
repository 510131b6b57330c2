// A warehouse that reserves goods before it ships them.
module inventory {
  pure val PRODUCTS = Set("bolt", "nut", "washer")
  var stock: str -> int
  var reserved: str -> int
  var shipments: int

  action init = all { stock' = PRODUCTS.mapBy(_ => 2), reserved' = PRODUCTS.mapBy(_ => 0), shipments' = 0 }

  action restock(p, quantity) = all {
    stock' = stock.setBy(p, n => n + quantity),
    reserved' = reserved,
    shipments' = shipments,
  }

  action reserve(p, quantity) = all {
    reserved.get(p) + quantity <= stock.get(p),
    reserved' = reserved.setBy(p, n => n + quantity),
    stock' = stock,
    shipments' = shipments,
  }

  action ship(p) = all {
    reserved.get(p) > 0,
    stock' = stock.setBy(p, n => n - reserved.get(p)),
    reserved' = reserved.set(p, 0),
    shipments' = shipments + 1,
  }

  action step = {
    nondet p = PRODUCTS.oneOf()
    nondet quantity = 1.to(3).oneOf()
    any { restock(p, quantity), reserve(p, quantity), ship(p) }
  }
}
