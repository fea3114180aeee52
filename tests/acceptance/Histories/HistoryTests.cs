using Orchestrator.Tests.Histories;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>Histories of a project's folder in labs. tests/support/Histories/README.md describes the method.</summary>
public sealed class HistoryTests
{
    private readonly HistorySearch search = new(LabStack.StartAsync);

    [Fact]
    public Task Random_histories_break_no_invariant() => search.CheckSeedsAsync([1, 2, 3, 4, 5, 6]);

    [Fact]
    public Task The_listed_histories_break_no_invariant() => search.CheckRegressionsAsync();

    [Fact]
    public Task Each_known_fault_is_still_there() => search.CheckKnownFaultsAsync();
}
