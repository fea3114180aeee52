using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Stores a watch in place of the one with its name.</summary>
internal static class WatchSteps
{
    /// <summary>A config's data never changes, so a new config replaces the former one. That also stops its run.</summary>
    internal static void Put(Draft draft, PutWatch command)
    {
        if (draft.ConfigNamed(command.Spec.Name) is { } former && BuildWatch.FromConfig(former.Spec) is not null)
            PayloadSteps.Remove(draft, PayloadSteps.Configs(draft), former.Id);
        PayloadSteps.Create(draft, new Config { Id = command.Id, Spec = command.Spec }, "");
    }
}
