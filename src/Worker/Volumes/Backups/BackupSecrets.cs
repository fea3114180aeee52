using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Puts a policy together with the content of the secrets that it names.</summary>
public static class BackupSecrets
{
    /// <param name="password">Null: there is no such secret. The same holds for <paramref name="env"/>.</param>
    /// <exception cref="ResticException">The policy is invalid, or a secret is missing.</exception>
    public static BackupAccess Open(VolumeBackupPolicy policy, byte[]? password, byte[]? env)
    {
        if (BackupPolicyValidation.Check(policy) is [_, ..] problems)
            throw new ResticException($"the settings of the backups are invalid: {string.Join("; ", problems)}");
        return new()
        {
            Repository = policy.To,
            Password = password ?? throw Missing("password"),
            Env = policy.Env is null ? [] : env ?? throw Missing("env"),
        };
    }

    /// <summary>For <see cref="BackupOrder.Settings"/>.</summary>
    public static string Digest(VolumeBackupPolicy policy, byte[]? password, byte[]? env) =>
        ModelJson.Digest(policy) + ModelJson.Digest(new BackupAccess { Repository = "", Password = password ?? [], Env = env ?? [] });

    /// <summary>The name is not repeated: it may be the password itself.</summary>
    private static ResticException Missing(string key) =>
        new($"the secret that '{key}' names does not exist: create it with \"orch secret create\", or correct the name");
}
