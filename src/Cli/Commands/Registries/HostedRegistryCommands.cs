using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary><c>orch registry …</c>: the registry inside the cluster.</summary>
internal static class HostedRegistryCommands
{
    private const string Route = "/orch/registry";

    /// <summary>The time that <c>enable</c> waits for the nodes to open the port.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    internal static Command Create(Shell shell) => Flags.Group(
        "registry",
        "Manage the cluster's built-in image registry", Disable(shell), Enable(shell), List(shell), HostedMirrorCommands.Create(shell),
        Remove(shell), Status(shell), HostedTokenCommands.Create(shell));

    private static Command Enable(Shell shell)
    {
        var port = Flags.Integer("--port", $"Port that every node listens on (default {RegistrySpec.DefaultPort})");
        var copies = Flags.Integer("--copies", $"Number of nodes that store each image (default {RegistrySpec.DefaultCopies})");
        var names = Flags.List("--name",
            "Additional host name or address that clients use to reach the nodes. It is added to the nodes' certificates", "host");
        var route = Flags.Text(
            "--route", "Host name at which the proxies serve the registry, using the proxies' certificate; or none", "host");
        var strict = Flags.Switch(
            "--strict", "Require a token to push on a worker, and reject users' cluster tokens (default for a new registry)");
        return new Command("enable", "Enable the registry, or change its settings")
            .WithAction(shell, [port, copies, names, route, strict], async (call, stop) =>
        {
            var now = (await call.Client.GetAsync<RegistryStatus>(Route, stop)).Spec ?? new();
            var spec = now with
            {
                Port = call.Get(port) ?? now.Port, Copies = call.Get(copies) ?? now.Copies,
                Names = call.Has(names) ? call.Get(names)! : now.Names, Strict = call.Has(strict) ? call.Get(strict) : null,
                Route = call.Get(route) is not { } host ? now.Route
                    : host == "none" ? null
                    : HostNames.Normalize(host, out var problem) ?? throw new CommandException($"{route.Name}: {problem}"),
            };
            await call.Client.SendAsync(HttpMethod.Put, Route, spec, stop);
            var nodes = await OpenedAsync(call, spec.Port, stop);
            var firstHost = ShellQuoting.Quote(nodes.FirstOrDefault(n => n.Open)?.Hostname ?? "NODE");
            await call.Shell.Out.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture, $"The registry is on. From any manager: docker push {firstHost}:{spec.Port}/NAME"));
            if (spec.Route is not null && (await call.Client.RoutesAsync(stop)).FirstOrDefault(r => r.Route.Host == spec.Route) is { } own)
                await call.Shell.Out.WriteLineAsync($"Its route is {own.Url}. See: orch route ls");
            await WarnAsync(call, nodes);
            return 0;
        });
    }

    private static Command Disable(Shell shell) =>
        new Command("disable", "Disable the registry. Its images are kept").WithAction(shell, [], async (call, stop) =>
    {
        await call.Client.SendAsync(HttpMethod.Delete, Route, stop);
        return 0;
    });

    private static Command Status(Shell shell)
    {
        var format = Flags.Format();
        return new Command("status", "Show the registry's settings, and what each node stores")
            .WithAction(shell, [format], async (call, stop) =>
        {
            var status = await call.Client.GetAsync<RegistryStatus>(Route, stop);
            if (!call.Has(format))
            {
                await call.Shell.Out.WriteLineAsync(status.Spec is not { } spec ? "The registry is off." : string.Create(
                    CultureInfo.InvariantCulture,
                    $"The registry is on at port {spec.Port}, with {Humanized.Count(spec.Copies, "copy", "copies")} of each image."));
                await call.Shell.Out.WriteLineAsync(string.Join(
                    ", ", Humanized.Count(status.Repositories, "repository", "repositories"), Humanized.Count(status.Tags, "tag"),
                    Humanized.Count(status.Manifests, "manifest"), Humanized.Size(status.Size)));
            }

            var nodes = await NodesAsync(call, stop);
            await call.WriteAsync(Nodes(), nodes, call.Get(format));
            await WarnAsync(call, nodes);
            return 0;
        });
    }

    private static Command List(Shell shell)
    {
        var (format, noTrunc, quiet) = (Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only show names"));
        var repository = new Argument<string?>("REPOSITORY") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("ls", "List the registry's images").Also("list")
            .WithAction(shell, [format, noTrunc, quiet, repository], async (call, stop) =>
        {
            var images = await call.Client.GetAsync<IReadOnlyList<RegistryTag>>(
                EngineClient.Query($"{Route}/images", ("repository", call.Get(repository))), stop);
            if (call.Get(quiet))
            {
                foreach (var image in images)
                    await call.Shell.Out.WriteLineAsync(
                        image.Tag.Length > 0 ? $"{image.Repository}:{image.Tag}" : $"{image.Repository}@{image.Digest}");
                return 0;
            }

            await call.WriteAsync(Images(call.Get(noTrunc), call.Now), images, call.Get(format));
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var names = Flags.Several("REPOSITORY:TAG");
        return new Command("rm", "Remove images from the registry, by tag or digest").Also("remove")
            .WithAction(shell, [names], (call, stop) => call.EachAsync(call.Get(names), async name =>
        {
            var removed = await call.Client.SendRawAsync(HttpMethod.Delete, $"{Route}/images/{EngineClient.Name(name)}", null,
                static body => ModelJson.Read<RegistryRemoveReply>(body), stop);
            foreach (var tag in removed.Untagged)
                await call.Shell.Out.WriteLineAsync($"Untagged: {tag}");
            foreach (var digest in removed.Deleted)
                await call.Shell.Out.WriteLineAsync($"Deleted: {digest}");
        }));
    }

    private static Task<IReadOnlyList<RegistryNodeStatus>> NodesAsync(Invocation call, CancellationToken stop) =>
        call.Client.GetAsync<IReadOnlyList<RegistryNodeStatus>>($"{Route}/nodes", stop);

    private static Task WarnAsync(Invocation call, IReadOnlyList<RegistryNodeStatus> nodes) =>
        call.WarnAsync(nodes.Where(node => node.Problem is not null).Select(node => $"warning: node {node.Hostname}: {node.Problem}"));

    /// <summary>Waits until every node has opened the port or says why it cannot.</summary>
    private static async Task<IReadOnlyList<RegistryNodeStatus>> OpenedAsync(Invocation call, int port, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        while (true)
        {
            var nodes = await NodesAsync(call, stop);
            if ((nodes.Count > 0 && nodes.All(n => n.Port == port && (n.Open || n.Problem is not null)))
                || call.Shell.Time.GetElapsedTime(began) > Timeout)
                return nodes;
            await Task.Delay(TimeSpan.FromMilliseconds(100), call.Shell.Time, stop);
        }
    }

    private static Listing<RegistryNodeStatus> Nodes() => new(
        [
            new("ID", "ID", n => n.NodeId.Value),
            new("Hostname", "HOSTNAME", n => n.Hostname),
            new("State", "STATE", n => n.Open ? "open" : "closed") { Severity = n => n.Open ? Severity.Good : Severity.Bad },
            new("Size", "SIZE", n => Humanized.Size(n.Size)),
            new("Missing", "MISSING", n => n.Missing.ToString(CultureInfo.InvariantCulture)),
            new("Problem", "PROBLEM", n => n.Problem ?? ""),
        ],
        ["Hostname", "State", "Size", "Missing", "Problem"]);

    private static Listing<RegistryTag> Images(bool untruncated, DateTimeOffset now) => new(
        [
            new("Repository", "REPOSITORY", i => i.Repository),
            new("Tag", "TAG", i => i.Tag.Length > 0 ? i.Tag : "<none>"),
            new("Digest", "DIGEST", i => untruncated ? i.Digest : i.Digest[..19]),
            new("PushedAt", "PUSHED", i => Humanized.Ago(i.PushedAt, now)) { Brief = Humanized.Abbreviate },
            new("Size", "SIZE", i => Humanized.Size(i.Size)),
        ],
        ["Repository", "Tag", "Digest", "PushedAt", "Size"])
    {
        Terminal = new() { Optional = ["Digest", "PushedAt"] },
    };
}
