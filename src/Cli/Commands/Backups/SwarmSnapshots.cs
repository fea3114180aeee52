using System.CommandLine;
using System.Text;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary>The part of <c>swarm backup</c> and <c>swarm restore</c> that uses a restic repository. The daemon runs restic.</summary>
internal sealed class SwarmSnapshots
{
    private readonly Option<string?> from = Flags.Text(
        "--from", "Restore from this repository (see \"swarm update --backup-to\") instead of FILE. "
            + "The passphrase is the repository's password", "repository");
    private readonly Option<string?> envFile = Flags.Text(
        "--env-file", "File with the access keys for --from, as NAME=VALUE lines", "file");
    private readonly Option<string?> snapshot = Flags.Text(
        "--snapshot", "Snapshot to restore from the --from repository (default: the latest)", "id");

    internal Symbol[] All => [from, envFile, snapshot];

    internal static async Task<int> SaveAsync(Invocation call, BackupSecretFlags secret, bool isInit, CancellationToken stop)
    {
        if (secret.All.OfType<Option>().Any(call.Has))
            throw new CommandException(
                "specify the FILE to write: a backup to the swarm's repository is encrypted with the repository's password");
        var saved = await call.Client.SendRawAsync(
            HttpMethod.Post, isInit ? "/orch/swarm/snapshots?init=1" : "/orch/swarm/snapshots", body: null,
            static body => ModelJson.Read<SwarmSnapshotReply>(body), stop);
        await call.Shell.Out.WriteLineAsync(ControlCharacters.Escape($"Saved snapshot {saved.Snapshot} of the swarm in {saved.Repository}."));
        await WarnAsync(call, saved);
        return 0;
    }

    /// <summary>Whether the backup comes from a repository, and not from the file.</summary>
    internal bool IsChosen(Invocation call, string? file)
    {
        if (call.Has(from) == (file is not null))
            throw new CommandException("specify either a FILE, or a repository with --from");
        if (call.Get(from) is not { } repository)
            return call.Has(envFile) || call.Has(snapshot) ? throw new CommandException("--env-file and --snapshot need --from") : false;
        return BackupRepository.FindProblem(repository) is { } problem ? throw new CommandException($"--from: {problem}") : true;
    }

    internal async Task<SwarmSnapshotReply> ReadAsync(Invocation call, byte[]? password, CancellationToken stop)
    {
        var access = new BackupAccess
        {
            Repository = call.Get(from)!,
            Password = password ?? throw new CommandException("--from needs the repository's password, not --key"),
            Env = call.Get(envFile) is { } path
                ? Encoding.UTF8.GetBytes(InputFile.ReadText(Path.GetFullPath(path, call.Shell.Folder)))
                : [],
        };
        var read = await call.Client.SendAsync<SwarmSnapshotRequest, SwarmSnapshotReply>(
            HttpMethod.Post, "/orch/swarm/snapshots/read", new(access, call.Get(snapshot)), stop);
        await WarnAsync(call, read);
        return read;
    }

    private static Task WarnAsync(Invocation call, SwarmSnapshotReply reply) =>
        call.WarnAsync(reply.Warning is { } warning ? [$"WARNING: {warning}"] : []);
}
