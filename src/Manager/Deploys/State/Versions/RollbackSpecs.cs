using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>Fits the specs of an earlier version to the present. Without its properties, it leaves them as they were.</summary>
internal sealed record RollbackSpecs
{
    /// <summary>
    /// The items of the last version that has worked. A service gets its scale from there, unless it was scaled by hand: the scale of a
    /// deploy that has failed may be the cause. Null: each gets the scale of the earlier version.
    /// </summary>
    internal IReadOnlyDictionary<string, StackItem>? Scales { get; init; }

    /// <summary>A deployer's placement constraints.</summary>
    internal IReadOnlyList<string>? Constraints { get; init; }

    internal KeptSettings? Settings { get; init; }

    /// <param name="present">Null if the service has to be created again.</param>
    internal ServiceSpec Fit(Service? present, ServiceSpec earlier)
    {
        earlier = Settings?.Fit(earlier) ?? earlier;
        var spec = present is null || Scales is null ? earlier : KeepScale(present, earlier);
        return present is not null && SpecEquivalence.IsSame(present.Spec, spec) ? spec : UserConstraints.AddTo(spec, Constraints);
    }

    /// <summary>A restart since that version is no reason for another one.</summary>
    private ServiceSpec KeepScale(Service present, ServiceSpec earlier)
    {
        var isByHand = present.ScaledFrom is not null;
        var worked = Scales!.GetValueOrDefault(StackItem.KeyOf(StackItem.ServiceKind, earlier.Name))?.Service?.Spec;
        var scale = isByHand ? present.Spec : worked ?? earlier;

        // A file that switches a service on or off makes a release, and more replicas must not become more writers.
        var isSwitched = !isByHand && (scale.Mode.Replicated?.Replicas == 0 || earlier.Mode.Replicated?.Replicas == 0);
        var writesMore = WrittenData.For(present.Id, earlier.TaskTemplate).Except(WrittenData.For(present.Id, scale.TaskTemplate)).Any();
        var spec = isSwitched || writesMore ? earlier : ReleaseContent.WithScale(earlier, scale);
        var restarted = ReleaseContent.WithRestarts(spec, present.Spec);
        return SpecEquivalence.HasSameTasks(restarted, present.Spec) ? restarted : spec;
    }
}
