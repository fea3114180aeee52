namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>The journal on MariaDB.</summary>
[OnDemand]
public sealed class MariaDbJournalTests(MariaDbServer server) : SidecarJournalContract(server), IClassFixture<MariaDbServer>;
