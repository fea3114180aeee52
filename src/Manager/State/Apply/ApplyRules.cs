using System.Collections.Immutable;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// The rules number of a log entry: it names the oldest release among the managers when the leader wrote the entry. Every later release
/// applies the entry as that one did. So managers of different releases agree on each outcome, and a replay repeats it.
/// </summary>
/// <remarks>
/// A change to what Apply makes of an entry, including a corrected exception, needs a <see cref="ClusterCapability"/>, and the code asks
/// the <see cref="Draft"/> which behaviour to use. An entry without a number has the rules of release 0.1.0. Its managers stopped at an
/// entry that threw, so none of them has another outcome for it.
/// </remarks>
internal static class ApplyRules
{
    /// <summary>The releases that changed Apply, in order, with their numbers. Versions that were never released used 1 to 6.</summary>
    private static readonly (Version Release, int Number)[] Releases =
    [
        (new(0, 10, 0), 7), (new(0, 11, 0), 8), (new(0, 12, 0), 9), (new(0, 13, 0), 10), (new(0, 14, 0), 11), (new(0, 15, 0), 12),
        (new(0, 16, 0), 13),
    ];

    /// <summary>The oldest rules that this release writes. Older ones are only replayed.</summary>
    private static readonly int Oldest = GetNumber(OldestRelease.Version);

    /// <summary>The newest rules that this release knows.</summary>
    internal static int Newest => Releases[^1].Number;

    /// <summary>Whether only the versions between 0.1.0 and 0.10.0 knew these rules.</summary>
    internal static bool IsUnreleased(int rules) => rules > 0 && rules < Releases[0].Number;

    /// <summary>Whether an entry with this rules number is applied with the capability.</summary>
    internal static bool Includes(int rules, ClusterCapability capability) => capability.Scope == CapabilityScope.Managers
        ? rules >= GetNumber(capability.Release)
        : throw new ArgumentException($"Apply cannot depend on {capability.Name}: its scope is not the managers", nameof(capability));

    /// <summary>
    /// The newest rules that all managers know. The state still names an older release than <see cref="OldestRelease"/> for a manager that
    /// was stopped for its upgrade, until that one registers.
    /// </summary>
    internal static int InForce(ClusterState state)
    {
        var common = Newest;
        foreach (var node in state.NodeIndex.Managers.Values)
            common = Math.Min(common, GetNumber(ClusterCapability.GetRelease(node)));
        return Math.Max(common, Oldest);
    }

    /// <summary>
    /// As <see cref="InForce(ClusterState)"/>, but also considers which release each manager says it runs at this moment. A manager that
    /// went back to an older release is noticed this way before the state says so. This can make the rules older, never newer.
    /// </summary>
    internal static int InForce(ClusterState state, ImmutableArray<MemberStatus> statuses)
    {
        var common = InForce(state);
        foreach (var status in statuses)
        {
            if (state.NodeIndex.Managers.ContainsKey(status.Node) && Version.TryParse(status.Release, out var release))
                common = Math.Min(common, GetNumber(release));
        }

        return Math.Max(common, Oldest);
    }

    /// <summary>Whether the next entry is applied with the capability.</summary>
    internal static bool IsInForce(ClusterState state, ClusterCapability capability) => Includes(InForce(state), capability);

    /// <summary>The newest rules that a release knows.</summary>
    internal static int GetNumber(Version release)
    {
        var number = 0;
        foreach (var known in Releases)
        {
            if (release >= known.Release)
                number = known.Number;
        }

        return number;
    }
}
