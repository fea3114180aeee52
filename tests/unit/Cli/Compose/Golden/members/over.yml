services:
  db:
    x-orch:
      readiness: {test: [CMD, pg_isready]}
  dns:
    x-orch:
      readiness: {disable: true}
