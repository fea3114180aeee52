using System.CommandLine;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary><c>orch volume cp</c>: copies files between this machine and a volume on any node, by the rules of <c>orch cp</c>.</summary>
internal static class VolumeCopyCommand
{
    internal static Command Create(Shell shell)
    {
        var archive = Flags.Switch("--archive",
            "Preserve file ownership when copying into the volume (default: use the owner of the destination directory)", "-a");
        var owner = Flags.Text(
            "--chown", "Set this owner on the files copied into the volume, and on the volume itself if it is empty", "UID[:GID]");
        var follow = Flags.Switch("--follow-link", "Follow the source path if it is a symbolic link", "-L");
        var node = Flags.Text("--node", "Use the volume on this node, if several nodes have a volume with that name (on a manager)");
        var quiet = Flags.Quiet("Suppress progress output");
        var source = new Argument<string>("VOLUME:SRC_PATH|SRC_PATH|-") { Arity = ArgumentArity.ExactlyOne };
        var destination = new Argument<string>("DEST_PATH|-|VOLUME:DEST_PATH") { Arity = ArgumentArity.ExactlyOne };
        return new Command("cp", "Copy files between this machine and a volume on any node").WithAction(
            shell, [archive, owner, follow, node, quiet, source, destination], async (call, stop) =>
        {
            var (from, to) = (CopyCommand.Parse(call.Get(source)), CopyCommand.Parse(call.Get(destination)));
            if ((from.Container is null) == (to.Container is null))
                throw new CommandException("write one side as VOLUME:PATH, and the other as a path on this machine");
            if (call.Has(owner) && (call.Get(archive) || to.Container is null))
                throw new CommandException("--chown is for a copy into a volume, and cannot be used with --archive");
            var volume = new VolumeArchive(from.Container ?? to.Container!, call.Get(node))
            {
                Writes = to.Container is not null, Owner = ReadOwner(call.Get(owner)),
            };
            if (volume.Writes)
                volume = volume with { IsNew = await volume.FindAsync(call.Client, "/", stop) is null };
            long copied;
            using (var meter = call.Get(quiet) ? null : new TransferMeter(shell, "Copying"))
            {
                var options = new CopyOptions { Follows = call.Get(follow), KeepsOwners = call.Get(archive), Progress = meter };
                copied = volume.Writes
                    ? await CopyIn.RunAsync(call, from.Path, volume, FromRoot(to.Path), options, stop)
                    : await CopyOut.RunAsync(call, volume, FromRoot(from.Path), to.Path, options, stop);
            }

            if (volume.IsNew)
                await shell.Error.WriteLineAsync(DescribeNew(volume.Name, hasOwner: call.Has(owner) || call.Get(archive)));
            if (!call.Get(quiet) && call.Get(destination) != "-")
                await shell.Error.WriteLineAsync($"Successfully copied {Humanized.Size(copied)} to {call.Get(destination)}");
            return 0;
        });
    }

    /// <summary>Also with <c>--quiet</c>, because the name may be misspelt.</summary>
    private static string DescribeNew(string volume, bool hasOwner) => hasOwner
        ? $"Created volume {volume}"
        : $"Created volume {volume}. Its files belong to root: a program that runs as another user may need --chown";

    private static string FromRoot(string path) => path.StartsWith('/') ? path : "/" + path;

    /// <summary>Only numbers: the names of users are in an image, and a volume has none.</summary>
    private static string? ReadOwner(string? text) => text?.Split(':') switch
    {
        null => null,
        [var user] when IsId(user) => $"{user}:{user}",
        [var user, var group] when IsId(user) && IsId(group) => text,
        _ => throw new CommandException($"invalid value '{text}' for --chown: write numbers, as in 1000 or 1000:1000"),
    };

    private static bool IsId(string text) => text.Length is > 0 and < 10 && text.All(char.IsAsciiDigit);
}
