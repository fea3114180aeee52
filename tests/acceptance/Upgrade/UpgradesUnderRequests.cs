namespace Orchestrator.Tests.Acceptance.Upgrade;

/// <summary>
/// These tests run while no other test does. They allow no failed request, and their nodes begin with the last release's portable program.
/// With a lab's share of two busy cores, such nodes miss their heartbeats.
/// </summary>
[CollectionDefinition(nameof(UpgradesUnderRequests), DisableParallelization = true)]
public sealed class UpgradesUnderRequests;
