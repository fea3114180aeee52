using System.CommandLine;
using System.Globalization;
using System.Net;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Swarms;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Local;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch swarm backup</c> and <c>orch swarm restore</c></summary>
internal static class BackupCommands
{
    private const string Standard = "-";

    internal static Command Backup(Shell shell)
    {
        var secret = new BackupSecretFlags("Encrypt the backup with this public key, so that only its private key can decrypt it");
        var init = Flags.Switch("--init", "Recreate a repository that has disappeared, and accept the loss of its snapshots");
        var file = new Argument<string?>("FILE") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("backup", "Back up the cluster's state to a file: services, secrets, configs, networks, nodes, CA and tokens. "
            + "Use - for standard output. Without FILE, the backup goes to the cluster's backup repository")
            .WithAction(shell, [.. secret.All, init, file], async (call, stop) =>
        {
            if (call.Get(file) is null)
                return await SwarmSnapshots.SaveAsync(call, secret, call.Get(init), stop);
            if (call.Get(init))
                throw new CommandException("--init applies to the swarm's repository, not to a FILE");
            var path = call.Get(file) is var name and not Standard ? SavedArchive.PathOf(call, name!) : null;
            if (path is null && call.Shell.IsTerminal)
                throw new CommandException("a backup is not text: redirect the output, or specify a file");
            var replaces = path is not null && call.Shell.Files.Find(path) is { Kind: LocalFileKind.Regular, Size: > 0 };
            if (replaces && call.Shell is { InputIsTerminal: true, IsTerminal: true } && !IsBackup(path!)
                && !await Confirmation.AskAsync(call, $"{path} exists and is not a backup. Replace it?", stop))
                return 1;
            var given = await secret.ReadAsync(call, repeated: true);
            var backup = await call.Client.SendRawAsync(
                HttpMethod.Post, "/orch/swarm/backup",
                ModelJson.Write(new SwarmBackupRequest { Passphrase = given.Passphrase, Key = given.Key }), static body => body, stop);
            if (path is null)
                await call.Shell.RawOut.WriteAsync(backup, stop);
            else
                Save(call.Shell.Files, path, backup);
            // From cron, any output would become a mail.
            if (path is not null && call.Shell.ErrorIsTerminal)
                await call.WarnAsync([$"{(replaces ? "Replaced" : "Wrote")} the backup {path} ({Humanized.Size(backup.Length)})."]);
            return 0;
        });
    }

    internal static Command Restore(Shell shell)
    {
        var secret = new BackupSecretFlags("Private key that decrypts the backup");
        var listen = Flags.Text("--listen-addr", "Listen address (format: <ip|interface>[:port])", "node-addr");
        var advertise = Flags.Text("--advertise-addr",
            "Advertised address (format: <ip|interface>[:port]). If a previous manager had this address, "
            + "the workers reconnect automatically");
        var dataPath = Flags.Text("--data-path-addr", "Address or interface to use for data path traffic");
        var repository = new SwarmSnapshots();
        var file = new Argument<string?>("FILE") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("restore", "Restore a cluster from a backup, with this server as its only manager. Use - for standard input")
            .WithAction(shell, [.. secret.All, .. repository.All, listen, advertise, dataPath, file], async (call, stop) =>
        {
            var backup = repository.IsChosen(call, call.Get(file)) ? null : await ReadAsync(call, call.Get(file)!, stop);
            var given = await secret.ReadAsync(call, repeated: false);
            await call.WaitForDaemonAsync(stop);
            var snapshot = backup is null ? await repository.ReadAsync(call, given.Content, stop) : null;
            var request = new SwarmRestoreRequest
            {
                Backup = backup ?? snapshot?.Backup ?? [],
                Key = given.Key,
                ListenAddr = call.Get(listen),
                AdvertiseAddr = call.Get(advertise),
                DataPathAddr = call.Get(dataPath),
            };
            var reply = await RestoreAsync(call, request, given.Content is { } content ? PasswordFile.Candidates(content) : [], stop);
            await call.Shell.Out.WriteLineAsync(Text(reply, snapshot?.Images ?? 0));
            // An interface's address is always one of the host.
            if (IPEndPoint.TryParse(call.Get(advertise) ?? "", out _))
                await call.WarnAsync((await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.Warnings);
            await ResumeCommand.OfferAsync(call, stop);
            return 0;
        });
    }

    /// <summary>Tries each passphrase that a writer may have made of the file. A request that is refused changes nothing.</summary>
    private static async Task<SwarmRestoreReply> RestoreAsync(
        Invocation call, SwarmRestoreRequest request, IReadOnlyList<string> passphrases, CancellationToken stop)
    {
        for (var at = 0; ; at++)
        {
            try
            {
                return await call.Client.SendAsync<SwarmRestoreRequest, SwarmRestoreReply>(
                    HttpMethod.Post, "/orch/swarm/restore", request with { Passphrase = passphrases.ElementAtOrDefault(at) }, stop);
            }
            catch (EngineException e) when (at + 1 < passphrases.Count
                && e.Message.EndsWith(SwarmRestoreRequest.WrongPassphrase, StringComparison.Ordinal))
            {
                // The next one may be right.
            }
        }
    }

    /// <summary>Backups of every format begin with these words.</summary>
    private static bool IsBackup(string path)
    {
        var mark = "orch-backup "u8;
        Span<byte> head = stackalloc byte[mark.Length];
        using var file = File.OpenRead(path);
        return head[..file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)].SequenceEqual(mark);
    }

    private static void Save(ILocalFiles files, string path, byte[] backup)
    {
        if (files.Find(path) is { Kind: LocalFileKind.Symlink })
            path = File.ResolveLinkTarget(path, returnFinalTarget: true)!.FullName;
        if (files.Find(path) is { Kind: not LocalFileKind.Regular })
        {
            File.WriteAllBytes(path, backup); // a device or a pipe
            return;
        }

        AtomicFile.Replace(path, backup, AtomicFile.OwnerOnly, $".{Environment.ProcessId}.new");
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }

    private static async Task<byte[]> ReadAsync(Invocation call, string path, CancellationToken stop)
    {
        await using var input = path == Standard ? call.Shell.OpenInput() : File.OpenRead(Path.GetFullPath(path, call.Shell.Folder));
        return await InputFile.ReadAsync(input, path == Standard ? "the backup on stdin" : path, SwarmRestoreRequest.MaxBackupBytes, stop);
    }

    /// <summary>The summary of the restored state, and the operator's next steps.</summary>
    private static string Text(SwarmRestoreReply reply, int images)
    {
        var lines = new List<string>
        {
            string.Create(CultureInfo.InvariantCulture, $"The swarm of {reply.Created.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC is restored. Services: {reply.Services}, secrets: {reply.Secrets}, configs: {reply.Configs}, networks: {reply.Networks}."),
            $"This node ({reply.NodeId}) is its only manager{(reply.Replaces.Length > 0 ? $", with the id and the labels of {reply.Replaces}" : "")}.",
        };
        if (images > 0)
            lines.Add(string.Create(CultureInfo.InvariantCulture, $"Images that were loaded from the backup: {images}."));
        if (reply.Lost.Count > 0)
            lines.Add($"Managers that are now down: {string.Join(", ", reply.Lost)}. "
                + "Remove them with \"orch node rm\", and add new ones: orch swarm join-token manager");
        if (reply.Workers > 0)
            lines.Add($"Workers that had a manager at {reply.Addr} reconnect automatically. "
                + $"Unless this is a drill, run on the other workers: orch swarm join {reply.Addr}");
        if (reply.Users.Count > 0)
            lines.Add($"Users with their tokens of that time: {string.Join(", ", reply.Users)}. "
                + "Repeat each later \"orch user rm\", \"orch user rotate\" and \"orch user update\".");
        if (reply.Volumes.Count > 0)
            lines.Add("Volumes with backups. If the disk of one is lost, its tasks wait until you run its command:");
        lines.AddRange(reply.Volumes.Except(reply.RestoredWith.Keys).Select(volume => DescribeRecovery(reply, volume)));
        if (reply.Stacks.Count > 0)
            lines.Add("To restore all volumes of a stack from one backup, run its command instead:");
        lines.AddRange(reply.Stacks.Select(stack => $"    orch volume restore {ShellQuoting.Quote(stack)}"));
        return string.Join('\n', lines.Select(ControlCharacters.Escape));
    }

    private static string DescribeRecovery(SwarmRestoreReply reply, string volume)
    {
        var name = ShellQuoting.Quote(volume);
        if (reply.Dumps.Contains(volume))
            return $"    orch volume abandon {name}    # then load the dump: orch volume cat {name} latest | orch exec -i TASK COMMAND";
        var others = string.Join(", ", reply.RestoredWith.Where(other => other.Value == volume).Select(other => other.Key));
        return $"    orch volume restore {name}{(others.Length == 0 ? "" : $"    # once: it also restores {others}")}";
    }
}
