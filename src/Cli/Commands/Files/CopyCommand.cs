using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>The options of <c>orch cp</c>.</summary>
internal sealed record CopyOptions
{
    /// <summary>Follows symbolic links.</summary>
    public bool Follows { get; init; }

    /// <summary>Files in a container belong to their present owners' ids, not to the container's user.</summary>
    public bool KeepsOwners { get; init; }

    public IProgress<long>? Progress { get; init; }
}

/// <summary><c>orch cp</c>: copies files between a container and the host, in either direction.</summary>
internal static class CopyCommand
{
    internal static Command Create(Shell shell)
    {
        var archive = Flags.Switch("--archive", "Archive mode (copy all uid/gid information)", "-a");
        var follow = Flags.Switch("--follow-link", "Always follow symbol link in SRC_PATH", "-L");
        var quiet = Flags.Quiet(
            "Suppress progress output during copy. Progress output is automatically suppressed if no terminal is attached");
        var source = new Argument<string>("CONTAINER:SRC_PATH|SRC_PATH|-") { Arity = ArgumentArity.ExactlyOne };
        var destination = new Argument<string>("DEST_PATH|-|CONTAINER:DEST_PATH") { Arity = ArgumentArity.ExactlyOne };
        return new Command("cp", "Copy files/folders between a container and the local filesystem").WithAction(
            shell, [archive, follow, quiet, source, destination], async (call, stop) =>
        {
            var (from, to) = (Parse(call.Get(source)), Parse(call.Get(destination)));
            if (from.Container is not null && to.Container is not null)
                throw new CommandException("copying between containers is not supported");
            if (from.Container is null && to.Container is null)
                throw new CommandException("must specify at least one container source");
            long copied;
            var options = new CopyOptions { Follows = call.Get(follow), KeepsOwners = call.Get(archive) };
            using (var meter = call.Get(quiet) ? null : new TransferMeter(shell, "Copying"))
            {
                var remote = new ContainerArchive(from.Container ?? to.Container!);
                copied = from.Container is not null
                    ? await CopyOut.RunAsync(call, remote, from.Path, to.Path, options with { Progress = meter }, stop)
                    : await CopyIn.RunAsync(call, from.Path, remote, to.Path, options with { Progress = meter }, stop);
            }

            if (!call.Get(quiet) && to.Path != "-")
                await call.Shell.Error.WriteLineAsync($"Successfully copied {Humanized.Size(copied)} to {call.Get(destination)}");
            return 0;
        });
    }

    /// <summary>Splits <c>CONTAINER:PATH</c>. An absolute path, or a text that begins with <c>.</c>, is a path on the host.</summary>
    internal static (string? Container, string Path) Parse(string text)
    {
        if (text == "-" || text.StartsWith('/') || text.StartsWith('.') || Path.IsPathFullyQualified(text))
            return (null, text);
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon <= 0 ? (null, text) : (text[..colon], text[(colon + 1)..]);
    }

    internal static string ArchivePath(string container, string path, params ReadOnlySpan<(string, string?)> more) =>
        EngineClient.Query($"/containers/{EngineClient.Name(container)}/archive", [("path", path), .. more]);
}
