using System.CommandLine;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Commands.Inspection;

/// <summary><c>orch inspect</c> for any object, and <c>orch KIND inspect</c> for one kind.</summary>
internal static class InspectCommand
{
    /// <summary>In the order in which docker searches them.</summary>
    private static readonly Kind[] Kinds =
    [
        new("container", "/containers/{0}/json", TypedJson.From<ContainerInspect>, null),
        new("image", "/images/{0}/json", TypedJson.From<ImageInspect>, null),
        new("network", "/networks/{0}", TypedJson.From<Network>, null),
        new("volume", "/volumes/{0}", TypedJson.From<Volume>, null),
        new("node", "/nodes/{0}", TypedJson.From<Node>, (_, json, _) => Task.FromResult(NodeText.Write(EscapedJson.Read<Node>(json)))),
        new("service", "/services/{0}?insertDefaults=true", TypedJson.From<Service>, ServiceAsync),
        new("task", "/tasks/{0}", TypedJson.From<ServiceTask>, null),
        new("secret", "/secrets/{0}", TypedJson.From<Secret>, (_, json, _) =>
            Task.FromResult(PayloadText.Write(EscapedJson.Read<Secret>(json)))),
        new("config", "/configs/{0}", TypedJson.From<Config>, (_, json, _) =>
            Task.FromResult(PayloadText.Write(EscapedJson.Read<Config>(json)))),
        new("plugin", "/plugins/{0}/json", TypedJson.From<InstalledPlugin>, null),
    ];

    /// <summary>Docker has no such kind, so <c>orch inspect</c> does not search it.</summary>
    private static readonly Kind User = new("user", "/orch/users/{0}", TypedJson.From<Shared.Model.Users.ClusterUser>, null);

    internal static Command For(Shell shell, string kind, string plural)
    {
        var what = Kinds.Append(User).First(k => k.Name == kind);
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        // As in docker, only objects of the cluster have --pretty.
        var pretty = Flags.Switch("--pretty", "Print the information in a human friendly format");
        var size = Size();
        var verbose = Flags.Switch(
            "--verbose", "Verbose output for diagnostics: the services on a cluster's network, with their tasks", "-v");
        var names = Flags.Several(kind.ToUpperInvariant());
        var platform = PlatformFlag.One("Inspect a specific platform of the multi-platform image.");
        var node = Flags.Text("--node", "Inspect the volumes or copies of this node (on a manager)");
        Symbol[] parts = what.Pretty is not null ? [format, pretty, names] : kind switch
        {
            "container" => [format, size, names],
            "network" => [format, verbose, names],
            "image" => [format, platform, names],
            "volume" => [format, node, names],
            _ => [format, names],
        };
        return new Command("inspect", $"Display detailed information on one or more {plural}").WithAction(shell, parts, async (call, stop) =>
        {
            async Task<(Kind, JsonElement)> FindOneAsync(string name) => kind == "volume"
                ? (what, await OwnedVolumeInspection.ReadAsync(call, name, call.Get(node), stop))
                : await FindAsync(
                    call, [Asked()], kind == "node" && name == "self"
                        ? (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId
                        : name, stop);

            Kind Asked() => kind switch
            {
                "container" when call.Get(size) => Sized(what),
                "network" when call.Get(verbose) => what with { Path = what.Path + "?verbose=1" },
                "image" when call.Has(platform) =>
                    what with { Path = EngineClient.Query(what.Path, [.. PlatformFlag.Query(call, platform)]) },
                _ => what,
            };

            if (what.Pretty is not { } text || !call.Has(pretty))
                return await WriteAsync(call, call.Get(names), call.Get(format), FindOneAsync);
            if (call.Has(format))
                throw new CommandException("--format is incompatible with human friendly format");
            return await call.EachAsync(
                call.Get(names), async name => await shell.Out.WriteLineAsync(await text(call, (await FindOneAsync(name)).Item2, stop)));
        });
    }

    internal static Command Any(Shell shell)
    {
        var format = Flags.Text("--format", Flags.FormatWords, "string", "-f");
        var known = string.Join(", ", Kinds.Select(k => k.Name));
        var type = Flags.Text("--type", $"Only inspect objects of the given type ({known})");
        var size = Size();
        var names = Flags.Several("NAME|ID");
        return new Command("inspect", "Return low-level information on any object")
            .WithAction(shell, [format, size, type, names], (call, stop) =>
        {
            var wanted = call.Get(type);
            var kinds = wanted is null ? Kinds : [.. Kinds.Where(k => k.Name == wanted)];
            if (kinds.Length == 0)
                throw new CommandException($"\"{wanted}\" is not a valid value for --type: use one of {known}");
            if (call.Get(size))
                kinds = [.. kinds.Select(k => k.Name == "container" ? Sized(k) : k)];
            return WriteAsync(call, call.Get(names), call.Get(format), name => FindAsync(call, kinds, name, stop));
        });
    }

    private static Option<bool> Size() => Flags.Switch("--size", "Display total file sizes if the type is container", "-s");

    private static Kind Sized(Kind container) => container with { Path = container.Path + "?size=1" };

    private static async Task<(Kind, JsonElement)> FindAsync(Invocation call, Kind[] kinds, string name, CancellationToken stop)
    {
        EngineException? last = null;
        foreach (var kind in kinds)
        {
            try
            {
                return (kind,
                    await call.Client.GetJsonAsync(
                        string.Format(System.Globalization.CultureInfo.InvariantCulture, kind.Path, EngineClient.Name(name)), stop));
            }
            catch (EngineException e) when (e.Status is 404 || (kinds.Length > 1 && e.Status is 400 or 403 or 503))
            {
                // 403: the user sees no object of this kind. 503: the host is in no cluster, so it has no such object.
                last = e;
            }
        }
        throw kinds.Length == 1 ? last! : new EngineException(404, $"No such object: {name}", []);
    }

    /// <summary>Writes objects that the client itself has, such as contexts.</summary>
    internal static Task<int> WriteAsync(Invocation call, IReadOnlyList<string> names, string? format, Func<string, JsonElement> find) =>
        WriteAsync(call, names, format, name => Task.FromResult((new Kind("", "", null, null), find(name))));

    private static async Task<int> WriteAsync(
        Invocation call, IReadOnlyList<string> names, string? format, Func<string, Task<(Kind Kind, JsonElement Json)>> find)
    {
        var found = new List<(Kind Kind, JsonElement Json)>();
        var template = format is null or "" or "json" ? null : Template.Parse(
            format.Replace("\\t", "\t", StringComparison.Ordinal).Replace("\\n", "\n", StringComparison.Ordinal));
        var code = await call.EachAsync(names, async name => found.Add(await find(name)));
        if (template is not null)
        {
            var escape = call.Shell.TemplateEscape;
            foreach (var (kind, json) in found)
                await call.Shell.Out.Raw.WriteLineAsync(
                    kind.Type is { } type ? template.Render(type(json), escape) : template.Render(json, escape));
            return code;
        }
        await call.Shell.Out.WriteLineAsync(Text([.. found.Select(f => f.Json)], indented: format is null or ""));
        return code;
    }

    private static async Task<string> ServiceAsync(Invocation call, JsonElement json, CancellationToken stop)
    {
        var service = EscapedJson.Read<Service>(json);
        var networks = new Dictionary<string, string>(StringComparer.Ordinal);
        if (service.Spec.TaskTemplate.Networks.Count > 0)
        {
            foreach (var network in await call.Client.GetAsync<IReadOnlyList<Network>>("/networks", stop))
                networks[network.Id.Value] = ControlCharacters.Escape(network.Name);
        }

        return ServiceText.Write(service, networks, call.Now);
    }

    /// <param name="Type">Gives a template the names of all fields, also of those that the JSON omits. Null: the JSON has all
    /// fields.</param>
    /// <param name="Pretty">The text of <c>--pretty</c>; null for kinds without this flag.</param>
    private sealed record Kind(string Name, string Path, Func<JsonElement, TypedJson>? Type, PrettyText? Pretty);

    private delegate Task<string> PrettyText(Invocation call, JsonElement json, CancellationToken stop);

    private static string Text(List<JsonElement> items, bool indented)
    {
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(
            stream, new JsonWriterOptions
            {
                Indented = indented, IndentSize = indented ? 4 : 0, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                NewLine = "\n",
            }))
        {
            writer.WriteStartArray();
            foreach (var item in items)
                item.WriteTo(writer);
            writer.WriteEndArray();
        }
        return Encoding.UTF8.GetString(stream.ToArray());
    }
}
