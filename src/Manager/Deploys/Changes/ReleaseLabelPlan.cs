using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>
/// Gives a deployed service the <see cref="ReleaseLabel"/> together with its next change. The label alone would count as a change, and
/// every change runs the stack's migrations.
/// </summary>
internal static class ReleaseLabelPlan
{
    /// <summary>The last rules by which a deploy runs a completed service again if that lacks the label.</summary>
    private const int LastRerunningRules = 12;

    /// <summary>The spec with the label as it is stored, so that the stages of the admission see no change in it.</summary>
    internal static ServiceSpec KeepStored(ClusterState state, ServiceSpec spec) =>
        spec.Labels.ContainsKey(Dialect.Label) && state.ServiceIndex.Named(spec.Name) is { } stored
            ? WithLabel(spec, stored.Spec.Labels.GetValueOrDefault(ReleaseLabel.Name))
            : spec;

    /// <summary>Adds the label to the services that change anyway, and to those that would run again without it.</summary>
    internal static DeployStack AddToChanged(ClusterState state, DeployStack deploy)
    {
        if (!deploy.Spec.Services.Any(LacksLabel))
            return deploy;
        var after = CommandApplier.DryRun(state, deploy with { UserId = null }).State;
        var services = deploy.Spec.Services
            .Select(spec => LacksLabel(spec) && NeedsLabel(spec) ? WithLabel(spec, ReleaseLabel.Value) : spec);
        return deploy with { Spec = deploy.Spec with { Services = [.. services] } };

        bool NeedsLabel(ServiceSpec spec)
        {
            if (state.ServiceIndex.Named(spec.Name) is not { } stored)
                return false;
            var isChanged = !ReferenceEquals(stored.Spec, after.Services.GetValueOrDefault(stored.Id)?.Spec);
            var mayRunAgain = ApplyRules.InForce(state) <= LastRerunningRules && !stored.Spec.Labels.ContainsKey(ReleaseLabel.Name);
            return isChanged || (mayRunAgain && new EndedTasks(state, stored).HasCompleted);
        }
    }

    private static bool LacksLabel(ServiceSpec spec) =>
        spec.Labels.ContainsKey(Dialect.Label) && spec.Labels.GetValueOrDefault(ReleaseLabel.Name) != ReleaseLabel.Value;

    private static ServiceSpec WithLabel(ServiceSpec spec, string? value)
    {
        if (spec.Labels.GetValueOrDefault(ReleaseLabel.Name) == value)
            return spec;
        var labels = spec.Labels.Where(label => label.Key != ReleaseLabel.Name).ToDictionary(StringComparer.Ordinal);
        if (value is not null)
            labels[ReleaseLabel.Name] = value;
        return spec with { Labels = labels };
    }
}
