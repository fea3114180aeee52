using System.Text;
using Orchestrator.Manager.State.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>Checks the settings of the swarm's own backups against the cluster.</summary>
internal static class SwarmBackupChecks
{
    /// <summary>Settings that stay as they are pass, so that a secret that has vanished blocks no other update.</summary>
    internal static IEnumerable<Problem> Check(ClusterState state, SwarmSpec spec)
    {
        if (spec.Backup is not { } policy || (state.Swarm?.Spec.Backup is { } old && ModelJson.Digest(old) == ModelJson.Digest(policy)))
            yield break;
        foreach (var problem in ClusterCapabilities.SwarmBackups.Check(state.NodeIndex.Outdated.Values, "Backup"))
            yield return problem;
        if (state.SecretData(policy.Password) is not { } password)
            yield return new("Backup.password", "there is no secret of that name");
        else if (Encoding.UTF8.GetString(password).Trim().Length < BackupSecret.MinPassphraseLength)
            yield return new("Backup.password", $"it protects all secrets, so it needs at least {BackupSecret.MinPassphraseLength} characters");
        if (policy.Env is not null && state.SecretData(policy.Env) is null)
            yield return new("Backup.env", "there is no secret of that name");
    }

    internal static IEnumerable<Problem> CheckRemoval(ClusterState state, string secret) =>
        state.Swarm?.Spec.Backup is { } policy && (policy.Password == secret || policy.Env == secret)
            ? [new("", $"secret '{secret}' is in use by the swarm's backups")]
            : [];
}
