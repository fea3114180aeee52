using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim;

namespace Orchestrator.Server.Daemons;

/// <summary><c>orch runtime</c>. <see cref="RuntimeHost"/> reads the words itself, because other programs write them as for runc.</summary>
internal static class RuntimeCommand
{
    internal static Command Create(Shell shell)
    {
        var words = new Argument<string[]>("COMMAND")
        {
            Arity = ArgumentArity.ZeroOrMore, Description = "A runc command and its flags. 'orch runtime help' lists them",
        };
        return new Command("runtime", "Run containers from OCI bundles, as runc does: for Podman, containerd and dockerd").WithAction(
            shell, [words], (call, _) => Task.FromResult(RuntimeHost.Run(call.Get(words), Release.Version)));
    }
}
