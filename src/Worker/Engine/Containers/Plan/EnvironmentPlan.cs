using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The environment of a container's first process.</summary>
internal static class EnvironmentPlan
{
    internal static string NameOf(string variable)
    {
        var equals = variable.IndexOf('=');
        return equals < 0 ? variable : variable[..equals];
    }

    /// <summary>
    /// The engine's own variables, then the container's. The last value of a name wins, and a name without <c>=</c> removes the variable.
    /// </summary>
    internal static ImmutableArray<string> Build(string hostname, string home, bool terminal, IReadOnlyList<string> configured)
    {
        List<string> own = ["PATH=" + SearchPath.Default, "HOSTNAME=" + hostname];
        if (terminal)
            own.Add("TERM=xterm");
        var merged = Replace(own, configured);
        merged.Remove("HOME="); // as with runc, an empty value counts as none
        if (!merged.Exists(v => NameOf(v) == "HOME"))
            merged.Add("HOME=" + home);
        return [.. merged];
    }

    internal static List<string> Replace(List<string> before, IReadOnlyList<string> changes)
    {
        foreach (var change in changes)
        {
            var name = NameOf(change);
            var at = before.FindIndex(v => NameOf(v) == name);
            if (name.Length == change.Length)
            {
                if (at >= 0)
                    before.RemoveAt(at);
            }
            else if (at >= 0)
            {
                before[at] = change;
            }
            else
            {
                before.Add(change);
            }
        }

        return before;
    }
}
