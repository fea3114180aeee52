using System.CommandLine;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch registry mirror …</c></summary>
internal static class HostedMirrorCommands
{
    private const string Route = "/orch/registry";

    internal static Command Create(Shell shell) =>
        Flags.Group(
            "mirror",
            "Use the cluster's registry as a mirror (pull-through cache) of other registries", Add(shell), List(shell), Remove(shell));

    private static Command Add(Shell shell)
    {
        var address = Flags.Text("--address", "Pull from this URL instead of the registry's own address", "http(s)://host[:port]");
        var registry = new Argument<string>("REGISTRY") { Description = "Registry to mirror, such as docker.io or registry.example:5000" };
        return new Command("add", "Mirror a registry. All nodes then pull its images through the cluster's registry")
            .WithAction(shell, [address, registry], async (call, stop) =>
        {
            var mirror = new RegistryMirror { Registry = RegistryNames.Parse(call.Get(registry)), Address = call.Get(address) ?? "" };
            await ChangeAsync(call, mirrors => mirrors.Where(m => m.Registry != mirror.Registry).Append(mirror), stop);
            return 0;
        });
    }

    private static Command List(Shell shell)
    {
        var format = Flags.Format();
        return new Command("ls", "List the mirrored registries").Also("list").WithAction(shell, [format], async (call, stop) =>
        {
            var spec = (await call.Client.GetAsync<RegistryStatus>(Route, stop)).Spec;
            await call.WriteAsync(Listing, spec?.Mirrors ?? [], call.Get(format));
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var registries = Flags.Several("REGISTRY");
        return new Command("rm", "Stop mirroring registries. Cached images are kept until you run \"orch registry rm\"").Also("remove")
            .WithAction(shell, [registries], (call, stop) => call.EachAsync(call.Get(registries), async registry =>
        {
            await ChangeAsync(
                call, mirrors => mirrors.Any(m => m.Registry == RegistryNames.Parse(registry))
                    ? mirrors.Where(m => m.Registry != RegistryNames.Parse(registry))
                    : throw new CommandException($"the cluster's registry does not mirror {registry}"), stop);
            await call.Shell.Out.WriteLineAsync(registry);
        }));
    }

    private static async Task ChangeAsync(
        Invocation call, Func<IReadOnlyList<RegistryMirror>, IEnumerable<RegistryMirror>> change, CancellationToken stop)
    {
        var spec = (await call.Client.GetAsync<RegistryStatus>(Route, stop)).Spec
            ?? throw new CommandException("the cluster's registry is off: enable it with \"orch registry enable\"");
        await call.Client.SendAsync(
            HttpMethod.Put, Route, spec with { Mirrors = [.. change(spec.Mirrors).OrderBy(m => m.Registry, StringComparer.Ordinal)] },
            stop);
    }

    private static Listing<RegistryMirror> Listing { get; } = new(
        [
            new("Registry", "REGISTRY", m => m.Registry),
            new("Address", "ADDRESS", m => m.Address.Length > 0 ? m.Address : "its own"),
            new("Folder", "FOLDER", m => m.Folder),
        ],
        ["Registry", "Address", "Folder"]);
}
