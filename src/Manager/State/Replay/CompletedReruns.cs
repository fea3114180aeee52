using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.State.Replay;

/// <summary>The deploys of earlier rules that ran a completed service again, although its file did not ask for that.</summary>
internal static class CompletedReruns
{
    internal static bool Include(int rules, ServiceSpec spec)
    {
        if (ApplyRules.Includes(rules, ClusterCapabilities.SeedsRunOnce))
            return false;
        if (!ApplyChanges.CompletedServices.IsIn(rules))
            return true;

        // 0.15.0 did so for the services that 0.14.0 had created, which have a dialect and no release.
        var isOfRelease14 = spec.Labels.ContainsKey(Dialect.Label) && !spec.Labels.ContainsKey(ReleaseLabel.Name);
        return isOfRelease14 && spec.Orch?.RunsAtEveryDeploy is null;
    }
}
