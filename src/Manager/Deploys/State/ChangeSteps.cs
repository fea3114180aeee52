using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.State;

/// <summary>Records at the end of an entry what later changes have to know about this one.</summary>
internal static class ChangeSteps
{
    internal static void Record(Draft draft, ClusterState before, Command command)
    {
        if (!draft.Has(ApplyChanges.ChangePlans))
            return;
        if (!ReferenceEquals(draft.Services, before.Services))
        {
            RecordScaling(draft, before, command);
            FormerWriterSteps.Record(draft, before, command);
        }

        if (command is UpdateService update && IsFromFile(before, update))
            RecordNamed(draft, [draft.Services[update.Id].Spec]);
        if (command.Effects is { } effects)
            Record(draft, effects);
    }

    /// <summary>A deploy has named these services, so they run with the replicas of the file, and the file asks for their writes.</summary>
    internal static void RecordNamed(Draft draft, IReadOnlyList<ServiceSpec> specs)
    {
        if (!draft.Has(ApplyChanges.ChangePlans) || specs.Count == 0 || StackNames.FromLabels(specs[0].Labels) is not { } stack)
            return;
        var named = specs.Select(spec => draft.ServiceIndex.Named(spec.Name)?.Id).OfType<ServiceId>().ToHashSet();
        foreach (var service in draft.ServiceIndex.InStack(stack).ToList())
        {
            var next = named.Contains(service.Id) && service is not { ScaledFrom: null, IsStopped: false, IsPruned: false }
                ? service with { ScaledFrom = null, IsStopped = false, IsPruned = false }
                : service;
            if (service.FormerWriters is { } writers && writers.Any(IsNamed))
                next = next with { FormerWriters = writers.All(IsNamed) ? null : [.. writers.Where(writer => !IsNamed(writer))] };
            if (!ReferenceEquals(next, service))
                draft.Record(next);
        }

        bool IsNamed(FormerWriter writer) => writer.IsOrphan && named.Contains(writer.ServiceId);
    }

    /// <summary>
    /// Whether the request is a part of <c>docker stack deploy</c>. That command names networks as the file does, and every other one sends
    /// back the ids that it has read.
    /// </summary>
    internal static bool IsFromFile(ClusterState state, Command command)
    {
        var spec = command switch
        {
            CreateService create => create.Spec,
            UpdateService { Rollback: false } update => update.Spec,
            _ => null,
        };
        if (spec is null || !spec.Labels.ContainsKey(StackSpec.ImageLabel) || StackNames.FromLabels(spec.Labels) is null)
            return false;
        var networks = spec.TaskTemplate.Networks.Concat(spec.Networks).ToList();
        return networks.Count > 0 && networks.TrueForAll(network => state.NetworkNamed(network.Target) is not null);
    }

    private static void RecordScaling(Draft draft, ClusterState before, Command command)
    {
        foreach (var (_, old, service) in draft.Services.ChangesSince(before.Services))
        {
            if (old?.Spec.Mode.Replicated?.Replicas is not { } former || service?.Spec.Mode.Replicated?.Replicas is not { } replicas
                || former == replicas)
                continue;
            var isByHand = command is UpdateService { Rollback: false } && StackNames.FromLabels(service.Spec.Labels) is not null;
            var inFile = old.ScaledFrom ?? former;
            ulong? scaledFrom = isByHand && inFile != replicas ? inFile : null;
            if (scaledFrom != service.ScaledFrom)
                draft.Record(service with { ScaledFrom = scaledFrom });
        }
    }

    private static void Record(Draft draft, ChangeEffects effects)
    {
        var events = effects.Events.Take(ProblemRecord.MaxCount - draft.State.ProblemRecords.Count);
        AlertSteps.Edit(draft, new EditProblems
        {
            At = draft.At, Added = [.. events.Select(loss => new ProblemRecord(loss.Key) { Problem = loss })], Events = effects.Alerts,
        });
        foreach (var mounts in effects.Mounts)
        {
            if (mounts.IsEmpty)
                draft.Remove(StoredKinds.Mounts, mounts.Stack);
            else
                draft.Put(StoredKinds.Mounts, mounts);
        }

        foreach (var volume in effects.WrittenVolumes.Select(draft.State.Volumes.GetValueOrDefault).OfType<OwnedVolume>())
            VolumeSteps.Put(draft, volume with { Status = volume.Status with { IsWritten = true } });
        foreach (var (name, until) in effects.Copies)
        {
            if (draft.State.Volumes.GetValueOrDefault(name) is { } volume && volume.CopiesKeptUntil != until)
                VolumeSteps.Put(draft, volume with { CopiesKeptUntil = until });
        }
    }
}
