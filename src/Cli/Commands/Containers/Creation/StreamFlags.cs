using System.CommandLine;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The container's terminal and standard streams, and which of the streams the caller attaches to.</summary>
internal sealed class StreamFlags
{
    private readonly Option<string[]> attach = Flags.List("--attach", "Attach to STDIN, STDOUT or STDERR", "list", "-a");
    private readonly Option<bool> interactive = Flags.Switch("--interactive", "Keep STDIN open even if not attached", "-i");
    private readonly Option<bool> tty = Flags.Switch("--tty", "Allocate a pseudo-TTY", "-t");

    internal IEnumerable<Option> All => [attach, interactive, tty];

    internal bool Tty(Invocation call) => call.Get(tty);

    internal AttachedStreams Attached(Invocation call, bool detached)
    {
        var given = (call.Get(attach) ?? []).Select(a => a.ToLowerInvariant()).ToList();
        foreach (var stream in given.Where(s => s is not ("stdin" or "stdout" or "stderr")))
            throw new CommandException($"invalid argument '{stream}' for --attach: valid streams are STDIN, STDOUT and STDERR");
        // As in docker, -i attaches stdin even if -a does not name it.
        var stdin = !detached && call.Get(interactive);
        return given.Count > 0
            ? new AttachedStreams(stdin || given.Contains("stdin"), given.Contains("stdout"), given.Contains("stderr"))
            : new AttachedStreams(stdin, !detached, !detached);
    }

    internal ContainerCreateRequest Apply(Invocation call, AttachedStreams attached, ContainerCreateRequest request) => request with
    {
        Tty = call.Get(tty),
        OpenStdin = call.Get(interactive),
        StdinOnce = call.Get(interactive) && attached.Stdin,
        AttachStdin = attached.Stdin,
        AttachStdout = attached.Stdout,
        AttachStderr = attached.Stderr,
    };
}

/// <summary>The standard streams of a container that the caller is attached to.</summary>
internal sealed record AttachedStreams(bool Stdin, bool Stdout, bool Stderr)
{
    internal bool Any => Stdin || Stdout || Stderr;
}
