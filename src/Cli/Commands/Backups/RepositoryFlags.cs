using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>The flags that name another repository than the volume's own, and the node that reads it.</summary>
internal sealed class RepositoryFlags(string nodeHelp)
{
    private readonly Option<string?> from = Flags.Text(
        "--from", "Use this repository instead of the volume's own: a folder, sftp:… or s3:…", "repository");
    private readonly Option<string?> password = Flags.Text("--password", "Name of the secret with the password for --from", "secret");
    private readonly Option<string?> env = Flags.Text("--env", "Name of the secret with the access keys for --from", "secret");

    internal Option<string?> Node { get; } = Flags.Text("--node", nodeHelp, "node");

    internal Symbol[] All => [Node, from, password, env];

    /// <summary>Null without <c>--from</c>.</summary>
    internal VolumeBackupPolicy? ReadPolicy(Invocation call)
    {
        if (call.Get(from) is not { } repository)
            return call.Has(password) || call.Has(env) ? throw new CommandException("--password and --env only apply with --from") : null;
        var policy = new VolumeBackupPolicy { To = repository, Password = call.Get(password) ?? "", Env = call.Get(env) };
        return BackupPolicyValidation.Check(policy) is [_, ..] problems
            ? throw new CommandException(string.Join("; ", problems.Select(p => $"--{(p.Where == "to" ? "from" : p.Where)}: {p.Message}")))
            : policy;
    }

    /// <param name="of">The volume whose snapshots are listed in the place of this one's.</param>
    /// <param name="id">The same for the volume that has this snapshot.</param>
    internal Task<BackupSnapshotList> ListAsync(
        Invocation call, string volume, CancellationToken stop, string? of = null, string? id = null) =>
        call.Client.GetConcurrentlyAsync<BackupSnapshotList>(
            PathOf(call, $"{VolumeQueries.PathOf(volume)}/snapshots", ("of", of), ("id", id)), stop);

    /// <summary>Null if there is no repository to ask. One that fails is an error.</summary>
    internal async Task<BackupSnapshotList?> TryListAsync(
        Invocation call, string volume, CancellationToken stop, string? of = null, string? id = null)
    {
        try
        {
            return await ListAsync(call, volume, stop, of, id);
        }
        catch (EngineException e) when (e.Status is 400 or 404)
        {
            return null;
        }
    }

    internal string PathOf(Invocation call, string path, params (string Name, string? Value)[] more)
    {
        var policy = ReadPolicy(call);
        return EngineClient.Query(
            path, [("node", call.Get(Node)), ("from", policy?.To), ("password", policy?.Password), ("env", policy?.Env), .. more]);
    }
}
