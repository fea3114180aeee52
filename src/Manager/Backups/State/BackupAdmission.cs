using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Streams;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Refuses the changes that would spoil backups, or give the password of the swarm's backups away.</summary>
internal static class BackupAdmission
{
    internal static IReadOnlyList<Problem> Check(ClusterState state, Command command)
    {
        var problems = command switch
        {
            UpdateSwarm update => CheckSettings(state, update.Spec),
            RemoveSecret or RemoveStack => CheckRemoval(state, command),
            BackUpVolume when state.IsPaused => [new("", ProblemTypes.PausedRefusal)],
            CancelRestore => ClusterCapabilities.CancelledRestores.Check(state.Nodes.Values),
            ResumeSwarm => ClusterCapabilities.Recoveries.Check(state.Nodes.Values),
            _ => [],
        };
        return [.. problems, .. CheckSharing(state, command)];
    }

    /// <summary>The secrets that the command removes, and that backups or the cluster's settings still need after it.</summary>
    private static IEnumerable<Problem> CheckRemoval(ClusterState state, Command command)
    {
        var after = CommandApplier.DryRun(state, command).State;
        return from change in after.Secrets.ChangesSince(state.Secrets)
               let name = change.Before?.Spec.Name
               where name is not null && after.SecretNamed(name) is null
               from user in BackupSecretUsers.List(after, name).Concat(ProxySecrets.ListUsers(after, name))
               select new Problem("", $"secret '{name}' is in use by {user}");
    }

    /// <summary>Settings that stay as they are pass, so that a secret that has vanished blocks no other update.</summary>
    private static IEnumerable<Problem> CheckSettings(ClusterState state, SwarmSpec spec)
    {
        if (spec.Backup is not { } policy || (state.Swarm?.Spec.Backup is { } old && ModelJson.Digest(old) == ModelJson.Digest(policy)))
            yield break;
        if (state.SecretData(policy.Password) is not { } password)
            yield return new("Backup.password", "there is no secret of that name");
        else if (PasswordFile.Read(password).Length < BackupSecret.MinPassphraseLength)
            yield return new(
                "Backup.password", $"it protects all secrets, so it needs at least {BackupSecret.MinPassphraseLength} characters");
        if (policy.Env is not null && state.SecretData(policy.Env) is null)
            yield return new("Backup.env", "there is no secret of that name");
    }

    /// <summary>A cluster that shares the password already has a problem, and goes on working as it did.</summary>
    private static IEnumerable<Problem> CheckSharing(ClusterState state, Command command)
    {
        var mayShare = command switch
        {
            UpdateSwarm update => update.Spec.Backup is not null,
            _ when state.Swarm?.Spec.Backup is null => false,
            CreateService create => HasSecrets(create.Spec),
            UpdateService update => HasSecrets(update.Spec),
            DeployStack deploy => deploy.Spec.Services.Any(HasSecrets),
            _ => command is ReplacePayload or RestoreVolume or RestoreStack or RestoreService,
        };
        if (!mayShare || SwarmPassword.FindSharer(state) is not null
            || SwarmPassword.FindSharer(CommandApplier.DryRun(state, command).State, !RightsFence.NeedsVerdict(state, command))
                is not { } sharer)
            yield break;
        yield return new(
            "", $"the swarm's backups hold all secrets and the key of the CA, so they cannot share their password with {sharer}, "
            + "where workers and deployers get it: give the swarm a repository and a password of its own");
    }

    private static bool HasSecrets(ServiceSpec spec) => spec.TaskTemplate.ContainerSpec?.Secrets.Count > 0
        || VolumeMounts.All(spec.TaskTemplate).Any(mount => VolumeMounts.Labels(mount).ContainsKey(VolumeLabels.BackupPassword));
}
