using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that create the cluster and change its settings.</summary>
internal static class SwarmSteps
{
    internal const string IngressName = "ingress";

    internal static void Init(Draft draft, InitSwarm command)
    {
        if (draft.Swarm is not null)
        {
            draft.Refuse(RefusalKind.Conflict, "this node is already part of a swarm; use \"swarm leave\" to leave it first");
            return;
        }

        var spec = draft.Has(ApplyChanges.TraefikOptions) ? RouteSteps.KeepSettings(draft, command.Swarm.Spec, new())
            : command.Swarm.Spec;
        draft.Put(WireGuardSteps.Init(draft, command.Swarm with { Spec = spec }) with { CreatedAt = draft.At });
        draft.Put(command.FirstNode with { CreatedAt = draft.At });
        if (command.Security is { } security)
            draft.Put(security);
        draft.Put(new Network
        {
            // Made from the cluster's id, so that Apply needs no randomness.
            Id = new(IdText.Cluster(SHA256.HashData(Encoding.UTF8.GetBytes(command.Swarm.Id + "/" + IngressName)))),
            Name = IngressName,
            Created = draft.At,
            Ingress = true,
        });
    }

    internal static void Update(Draft draft, UpdateSwarm command)
    {
        var swarm = draft.Swarm! with { BackupRepository = command.Spec.Backup is null ? null : draft.Swarm.BackupRepository };

        // Stock clients and older managers post the settings back without the member.
        var (old, wanted) = (swarm.Spec.Orchestration, command.Spec.Orchestration);
        wanted = wanted with { Rebalance = draft.Has(ApplyChanges.Rebalancing) ? wanted.Rebalance ?? old.Rebalance : old.Rebalance };
        wanted = wanted with { ChecksImages = draft.Has(ApplyChanges.ImageChecks) ? wanted.ChecksImages ?? old.ChecksImages : null };
        var volumeData = draft.Has(ApplyChanges.OwnedVolumes) ? wanted.VolumeData ?? old.VolumeData : old.VolumeData;
        command = command with { Spec = command.Spec with { Orchestration = wanted with { VolumeData = volumeData } } };
        command = command with { Spec = RouteSteps.KeepSettings(draft, command.Spec, swarm.Spec) };
        command = command with { Spec = WireGuardSteps.KeepSettings(draft, command.Spec, swarm.Spec) };
        command = command with { Spec = AlertSteps.ChangeReceivers(draft, command.Spec, swarm.Spec) };
        var floating = draft.Has(ApplyChanges.FloatingAddresses) ? command.Spec.Floating ?? swarm.Spec.Floating : null;
        command = command with { Spec = command.Spec with { Floating = floating is { Addresses.Count: > 0 } ? floating : null } };
        if (swarm.Version.Index != command.Version)
            draft.Refuse(
                RefusalKind.OutOfSequence, $"update out of sequence: the swarm is at version {swarm.Version.Index}, not {command.Version}");
        else if (!draft.Has(ApplyChanges.NodeLossTimeout) && command.Spec is { Dispatcher: { NodeLostAfter: not null } dispatcher })
            draft.Put(swarm with { Spec = command.Spec with { Dispatcher = dispatcher with { NodeLostAfter = null } } });
        else
            draft.Put(swarm with { Spec = command.Spec });
        SessionSteps.EndAllOfFormerProvider(draft, swarm.Spec.Oidc);
        if (command.Security is { } security)
            SetSecurity(draft, security);
    }

    internal static void RecordBackup(Draft draft, RecordSwarmBackup command)
    {
        if (draft.Swarm is { Spec.Backup: not null } swarm)
            draft.Record(swarm with { BackupRepository = command.Repository });
    }

    internal static void SetRepositoryCreator(Draft draft, SetRepositoryCreator command)
    {
        if (draft.Swarm is { } swarm)
            draft.Record(swarm with { RepositoryCreator = command.Creator });
    }

    internal static void SetSecurity(Draft draft, SetSecurity command)
    {
        var at = draft.Security?.Version.Index ?? 0;
        if (at != command.Version)
            draft.Refuse(
                RefusalKind.OutOfSequence, $"update out of sequence: the swarm's security is at version {at}, not {command.Version}");
        else
            draft.Put(command.Security);
    }
}
