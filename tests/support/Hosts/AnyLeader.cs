namespace Orchestrator.Tests.Support;

/// <summary>A stall of one second can start an election, so on a busy machine no test can know which manager leads.</summary>
internal static class AnyLeader
{
    /// <summary>Returns the listing with its leader shown as a follower, or null unless exactly one manager leads.</summary>
    internal static string? In(string listing, string leader, string follower) =>
        listing.Split(leader) is [var before, var after] ? before + follower + after : null;
}
