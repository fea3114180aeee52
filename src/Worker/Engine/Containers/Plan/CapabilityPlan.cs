using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>
/// Decides which Linux capabilities a container keeps: Docker's default set, changed by <c>CapAdd</c> and <c>CapDrop</c>.
/// </summary>
internal static class CapabilityPlan
{
    /// <summary>The set that is kept. Names come with or without <c>CAP_</c>, in any case; <c>ALL</c> is every one.</summary>
    internal static ImmutableArray<string> Build(IReadOnlyList<string> add, IReadOnlyList<string> drop, List<Problem> problems)
    {
        var added = Normalise("CapAdd", add, problems);
        var dropped = Normalise("CapDrop", drop, problems);
        if (added.Contains(CapabilityNames.Everything))
            return [.. CapabilityNames.All.Where(c => !dropped.Contains(c))];
        if (dropped.Contains(CapabilityNames.Everything))
            return [.. added];
        // What is both added and dropped is kept, as Docker does: first it drops, then it adds.
        var kept = CapabilityNames.Default.Where(c => !dropped.Contains(c)).ToList();
        return [.. kept, .. added.Where(c => !kept.Contains(c))];
    }

    private static List<string> Normalise(string field, IReadOnlyList<string> names, List<Problem> problems)
    {
        var known = new List<string>();
        foreach (var name in names)
        {
            var full = CapabilityNames.FullName(name);
            if (!CapabilityNames.IsKnown(full))
                problems.Add(new Problem("HostConfig." + field, $"invalid {field}: unknown capability: \"{full}\""));
            else if (!known.Contains(full))
                known.Add(full);
        }

        return known;
    }
}
