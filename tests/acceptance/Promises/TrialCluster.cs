using System.Net.Sockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>
/// Deploys one file after the other to a lab of one host, each as a new stack. It also runs against the last release, so it uses none of
/// today's types. The node takes tasks only for a probe.
/// </summary>
/// <param name="tree">The folder with the release's files.</param>
internal sealed partial class TrialCluster(LabCluster lab, string tree) : IDisposable
{
    private readonly HttpClient api = new(
        new SocketsHttpHandler { UseProxy = false, ConnectCallback = (_, stop) => ConnectAsync(lab, stop) })
    {
        BaseAddress = new("http://orch"),
    };

    /// <summary>The client has no network, so it can ask no registry.</summary>
    private readonly CommandRunner orch = new(["unshare", "--net", .. lab.Orch().Prefix]);

    private readonly HashSet<string> created = new(StringComparer.Ordinal);
    private bool runsTasks = true;

    public void Dispose() => api.Dispose();

    internal async Task<Outcome> TryAsync(ReleasedFile file)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{Shell.Now} {file.Name}");
        if (runsTasks != file.IsProbe)
            await orch.RunAsync($"node update --availability {(file.IsProbe ? "active" : "pause")} host1");
        runsTasks = file.IsProbe;
        await CreateExternalAsync(file);
        await TagImagesAsync(file);
        var stack = $"s{file.Digest}";
        var deploy = await DeployAsync(file, stack, round: 1);
        if (deploy.ExitCode != 0)
            return Outcome.Refused(Normalize(deploy.Error, stack));
        var outcome = await InspectAsync(stack);
        if (file.IsProbe)
            await ObserveAsync(file, stack, outcome);
        await RemoveAsync(stack);
        return outcome;
    }

    private static async ValueTask<Stream> ConnectAsync(LabCluster lab, CancellationToken stop)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(lab.Socket("host1")), stop);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private static IEnumerable<string> Names(Regex pattern, string text) =>
        pattern.Matches(text).Select(match => match.Groups["name"].Value);

    private async Task CreateExternalAsync(ReleasedFile file)
    {
        var commands = from section in Section().Matches(file.Text)
                       let kind = section.Groups["kind"].Value
                       from name in Names(External(), section.Value)
                       where name != "host"
                       select kind switch
                       {
                           "network" => $"network create --driver overlay {name}",
                           "volume" => $"volume create {name}",
                           _ => $"{kind} create {name} -",
                       };
        foreach (var command in commands.Where(created.Add))
            await (command.EndsWith('-') ? orch.WithInput("NAME=value") : orch).RunAsync(command);
    }

    /// <summary>Busybox stands in for each image. The manager would ask a registry about an image that it lacks.</summary>
    private async Task TagImagesAsync(ReleasedFile file)
    {
        foreach (var image in Image().Matches(file.Text).Select(match => match.Groups))
        {
            var tag = image["tag"].Success ? image["tag"].Value : "latest";
            var path = $"/images/busybox:latest/tag?repo={image["name"].Value}&tag={tag}";
            using var response = await api.PostAsync(new Uri(path, UriKind.Relative), content: null);
            response.EnsureSuccessStatusCode();
        }
    }

    private Task<ShellResult> DeployAsync(ReleasedFile file, string stack, int round) =>
        Names(NeededVariable(), file.Text).Aggregate(orch, (client, name) => client.WithVariable(name, "shop.example"))
            .WithVariable("ROUND", $"{round}").WithVariable("HOME", "/home/user")
            .TryAsync($"stack deploy --detach --resolve-image never {string.Concat(file.Paths.Select(path => $"-c '{path}' "))}{stack}");

    private async Task<Outcome> InspectAsync(string stack)
    {
        var outcome = new Outcome();
        var networks = await ListAsync("/networks");
        foreach (var service in await ListAsync("services", stack))
            Add(service["Spec"]!.AsObject());
        foreach (var network in await ListAsync("networks", stack))
        {
            string[] settings = ["Name", "Driver", "Internal", "Attachable", "EnableIPv6"];
            Add(new(settings.ToDictionary(key => key, key => network[key]?.DeepClone())));
        }

        return outcome;

        void Add(JsonObject spec)
        {
            var text = networks.Aggregate(
                spec.ToJsonString(), (json, network) => json.Replace($"{network["Id"]}", $"{network["Name"]}", StringComparison.Ordinal));
            var plain = JsonNode.Parse(Normalize(text, stack))!.AsObject();
            var name = $"{plain["Name"]}";
            plain.Remove("Name");
            outcome.Add(name, "", plain);
        }
    }

    /// <summary>
    /// A probe's service <c>worker</c> exits with 0. Its <c>probe</c> prints <c>round N KEY=VALUE…</c>, before and after an update.
    /// </summary>
    private async Task ObserveAsync(ReleasedFile file, string stack, Outcome outcome)
    {
        // The leader gives a task up and makes its successor in one step.
        var tasks = await Shell.EventuallyAsync(
            "the worker's exit", () => ListAsync($$"""/tasks?filters={"service":["{{stack}}_worker"]}"""),
            found => found.Exists(task => $"{task["Status"]!["State"]} {task["DesiredState"]}" == "complete shutdown"));
        outcome.Add("observed", "worker", tasks.Count > 1 ? "starts again" : "ends");
        await ReadReportAsync(1);
        (await DeployAsync(file, stack, round: 2)).Succeeded();
        foreach (var fact in (await ReadReportAsync(2)).Split(' ').Select(word => word.Split('=')))
            outcome.Add("observed", fact[0], fact[1]);

        async Task<string> ReadReportAsync(int round)
        {
            var log = await orch.EventuallyAsync($"service logs --raw {stack}_probe", $"round {round} ");
            return log.Split($"round {round} ")[1].Split('\n')[0];
        }
    }

    /// <summary>The next file may want the same ports, routes, subnets and names.</summary>
    private async Task RemoveAsync(string stack)
    {
        foreach (var kind in new[] { "services", "networks", "secrets", "configs" })
        {
            await Wait.UntilAsync(async () =>
            {
                foreach (var item in await ListAsync(kind, stack))
                {
                    using var response = await api.DeleteAsync(new Uri($"/{kind}/{item["ID"] ?? item["Id"]}?force=1", UriKind.Relative));
                    Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
                }

                Assert.Empty(await ListAsync(kind, stack));
            });
        }
    }

    private Task<List<JsonNode>> ListAsync(string kind, string stack) =>
        ListAsync($$"""/{{kind}}?filters={"label":["com.docker.stack.namespace={{stack}}"]}""");

    private async Task<List<JsonNode>> ListAsync(string path) =>
        [.. JsonNode.Parse(await api.GetStringAsync(new Uri(path, UriKind.Relative)))!.AsArray().OfType<JsonNode>()];

    private string Normalize(string text, string stack) =>
        Varying().Replace(text.Replace(tree, "/tree", StringComparison.Ordinal), "")
            .Replace(Checkout.At(""), "/tree", StringComparison.Ordinal).Replace(stack, "app", StringComparison.Ordinal);

    /// <summary>Digests, ids, and the labels that only repeat the stack's name and the image.</summary>
    [GeneratedRegex("""@?(sha256:)?[0-9a-f]{64}|(?<="(SecretID|ConfigID|com\.docker\.stack\.\w+)":")[^"]+""", RegexOptions.ExplicitCapture)]
    private static partial Regex Varying();

    [GeneratedRegex(@"\$\{(?<name>\w+):?\?|environment: (?<name>[A-Z_]+)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex NeededVariable();

    [GeneratedRegex("""image: ["']?(\$\{\w+:-)?(?<name>([\w.:-]+/)*[\w.-]+)(:(?<tag>[\w.-]+))?""", RegexOptions.ExplicitCapture)]
    private static partial Regex Image();

    [GeneratedRegex(@"^(?<kind>secret|config|network|volume)s:.*(\n .*)*", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Section();

    [GeneratedRegex(@"(?<name>[\w-]+):[\s{]+external: true", RegexOptions.ExplicitCapture)]
    private static partial Regex External();
}
