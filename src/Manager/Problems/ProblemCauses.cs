using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>
/// Links the problems of one state by one rule: the cause of a problem is another one that breaks what it needs. Each type of problem
/// states both, and <see cref="ResourceIds"/> says which objects are meant.
/// </summary>
internal sealed class ProblemCauses
{
    private readonly ClusterState state;
    private readonly DateTimeOffset now;
    private readonly ResourceIds ids;

    /// <summary>By the resource and its id.</summary>
    private readonly Dictionary<string, ClusterProblem> breakers;

    /// <param name="problems">In the order in which they are listed, so that every manager chooses the same cause.</param>
    internal ProblemCauses(ClusterState state, IReadOnlyList<ClusterProblem> problems, DateTimeOffset now)
    {
        (this.state, this.now, ids) = (state, now, new(state));
        var broken = from problem in problems
                     where problem.Severity != ProblemSeverity.Notice || problem.Type == ProblemTypes.NodeRestarting
                     from key in ListBroken(problem)
                     group problem by key;
        breakers = broken.ToDictionary(same => same.Key, ChooseCentral, StringComparer.Ordinal);
    }

    /// <summary>The first cause in the chain; null if the problem has none. It may be a notice that is not among the problems.</summary>
    internal ClusterProblem? FindRoot(ClusterProblem effect) => ListCauses(effect).LastOrDefault();

    /// <summary>Its cause, the cause of that one, and so on.</summary>
    internal List<ClusterProblem> ListCauses(ClusterProblem effect)
    {
        List<ClusterProblem> chain = [effect];
        while (FindCause(chain[^1]) is { } cause)
        {
            // Of problems that seem to cause each other, all end with the same one.
            if (chain.FindIndex(known => known.Key == cause.Key) is >= 0 and var start)
                return chain[1..(chain.IndexOf(chain.Skip(start).MinBy(known => known.Key, StringComparer.Ordinal)!) + 1)];
            chain.Add(cause);
        }

        return chain[1..];
    }

    private static string KeyOf(Resources resource, string id) => FormattableString.Invariant($"{(int)resource}/{id}");

    /// <summary>A node whose firewall drops the tunnels' packets has a problem for each peer, and each peer has only one.</summary>
    private static ClusterProblem ChooseCentral(IEnumerable<ClusterProblem> breaking) =>
        breaking.GroupBy(problem => problem.SubjectId, StringComparer.Ordinal).MaxBy(own => own.Count())!.First();

    /// <summary>A problem that was kept when its service was scaled to zero neither breaks nor needs anything.</summary>
    private static bool IsOver(ClusterProblem problem) => problem.IsPast && !problem.Type.IsPast;

    /// <summary>A past problem is the effect only of a cause that began before it, and is not hidden by one that needs nobody.</summary>
    private static bool MayCause(ClusterProblem cause, ClusterProblem effect, Resources resource)
    {
        if (cause.IsOfPreview && !effect.IsOfPreview)
            return false;
        if (resource == Resources.Deploy)
            return !(effect.Since < cause.Since);
        if (!effect.IsPast || cause.IsPast)
            return true;
        return !(effect.Since < cause.Since) && cause is { Severity: not ProblemSeverity.Notice, SilencedUntil: null };
    }

    private List<string> ListBroken(ClusterProblem problem)
    {
        var resources = IsOver(problem) ? Resources.None : problem.Type.Breaks;
        if (resources.HasFlag(Resources.Tasks) && problem.Severity == ProblemSeverity.Critical)
            resources |= Resources.Peers;
        var keys = new List<string>();
        for (var resource = (Resources)1; resource <= resources; resource = (Resources)((int)resource << 1))
        {
            if (resources.HasFlag(resource) && ids.FindBroken(problem, resource) is { } id)
                keys.Add(KeyOf(resource, id));
        }

        return keys;
    }

    private ClusterProblem? FindCause(ClusterProblem effect)
    {
        var needs = IsOver(effect) ? Resources.None : effect.Type.Needs;
        for (var resource = (Resources)1; resource <= needs; resource = (Resources)((int)resource << 1))
        {
            foreach (var id in needs.HasFlag(resource) ? ids.ListNeeded(effect, resource) : [])
            {
                if (FindBreaker(resource, id) is not { } cause || cause.Key == effect.Key || !MayCause(cause, effect, resource))
                    continue;

                // A failover that stands for one copy does not name the other, and must not acknowledge it.
                if (resource != Resources.SnapshotTime || FindCause(cause) is null)
                    return cause;
            }
        }

        return null;
    }

    /// <summary>A node that has just come back from a planned stop has no problem, but still explains those of others.</summary>
    private ClusterProblem? FindBreaker(Resources resource, string id)
    {
        if (breakers.TryGetValue(KeyOf(resource, id), out var problem) || !ProblemTypes.NodeRestarting.Breaks.HasFlag(resource))
            return problem;
        return state.Nodes.TryGetValue(new(id), out var node) ? NodeProblems.FindRestart(node, now) : null;
    }
}
