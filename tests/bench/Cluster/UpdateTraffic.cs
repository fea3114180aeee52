using System.Globalization;
using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>
/// Updates of a service without a health check on three hosts (<c>orch lab</c>), while clients on every host ask as fast as the machine
/// answers: by each host's published port, by the service's own address and by its name. No request may fail.
/// </summary>
internal static class UpdateTraffic
{
    private const int Hosts = 3;
    private const int Replicas = 3;
    private const int Port = 8080;

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var updates = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 100;
        await using var lab = await BenchLab.UpAsync(Hosts, managers: 3);
        var api = lab.Driver("host1");
        await api.PostAsync("networks/create", new JsonObject { ["Name"] = "bench", ["Driver"] = "overlay" });
        await CreateAsync(api, "web", "mkdir /www; hostname >/www/index.html; exec busybox httpd -f -p 80 -h /www",
            new() { ["Replicated"] = new JsonObject { ["Replicas"] = Replicas } }, Port);
        await CreateAsync(api, "ask", "exec busybox sleep 1000000", new() { ["Global"] = new JsonObject() }, port: null);
        await RunningAsync(api, Replicas + Hosts);

        var failures = 0;
        foreach (var order in arguments.Length > 1 ? arguments[1..] : ["start-first", "stop-first"])
        {
            var loads = await LoadsAsync(lab);
            for (var update = 0; update < updates; update++)
            {
                await api.UpdateServiceAsync("web", Replicas,
                    new() { ["Parallelism"] = 1, ["FailureAction"] = "pause", ["Order"] = order, ["Monitor"] = 1_000_000 });
                await api.AwaitUpdateAsync("web");
            }

            foreach (var way in loads.GroupBy(load => load.Way, load => load.Load))
            {
                var (succeeded, failed) = (0, 0);
                foreach (var load in way)
                {
                    await using (load)
                    {
                        var ended = await load.EndAsync();
                        (succeeded, failed) = (succeeded + ended.Succeeded, failed + ended.Failed);
                    }
                }

                failures += failed;
                Console.WriteLine($"{updates} updates, {order}, {way.Key}: {failed} of {succeeded + failed} requests failed");
            }
        }

        return failures == 0 ? 0 : 1;
    }

    /// <summary>Three ways from each host.</summary>
    private static async Task<IReadOnlyList<(string Way, RequestLoad Load)>> LoadsAsync(BenchLab lab)
    {
        var loads = new List<(string, RequestLoad)>();
        var api = lab.Driver("host1");
        var network = (await api.GetAsync("networks/bench"))["Id"]!.GetValue<string>();
        var address = (await api.GetAsync("services/web"))["Endpoint"]!["VirtualIPs"]!.AsArray()
            .Single(v => v!["NetworkID"]!.GetValue<string>() == network)!["Addr"]!.GetValue<string>().Split('/')[0];
        for (var host = 1; host <= Hosts; host++)
        {
            var name = $"host{host}";
            loads.Add(("by published port",
                RequestLoad.Start(lab.Inside("switch", RequestLoad.Command($"http://{await lab.AddressAsync(name)}:{Port}/")))));
            var filter = Uri.EscapeDataString("""{"label":["com.docker.swarm.service.name=ask"]}""");
            var asking = (await lab.Driver(name).GetAsync($"containers/json?filters={filter}")).AsArray()
                .Single()!["Id"]!.GetValue<string>();
            loads.Add(("by address",
                RequestLoad.Start(
                    lab.Inside(name, [OrchBinary.Path, "exec", "-i", asking, "sh", "-c", LoadScript, "asks", $"http://{address}/"]))));
            loads.Add(("by name",
                RequestLoad.Start(
                    lab.Inside(name, [OrchBinary.Path, "exec", "-i", asking, "sh", "-c", LoadScript, "asks", "http://web/"]))));
        }

        return loads;
    }

    /// <summary>A <see cref="RequestLoad"/> for a container, which has busybox alone.</summary>
    private const string LoadScript = """
        (
            answered=0 failed=0
            while [ ! -e /tmp/over-$$ ]; do
                read -r began _ </proc/uptime
                if said=$(busybox wget -qO /dev/null "$1" 2>&1); then answered=$((answered + 1)); continue; fi
                read -r ended _ </proc/uptime
                failed=$((failed + 1))
                echo "$(busybox date +%T), asked at $began s of uptime, told at $ended: $1: $said" >&2
            done
            echo $answered $failed
        ) &
        busybox cat >/dev/null
        : >/tmp/over-$$
        wait
        """;

    private static Task CreateAsync(EngineDriver api, string name, string script, JsonObject mode, int? port) =>
        api.PostAsync("services/create", new JsonObject
    {
        ["Name"] = name,
        ["TaskTemplate"] = new JsonObject
        {
            ["ContainerSpec"] = new JsonObject
            {
                ["Image"] = "busybox:latest", ["Command"] = new JsonArray("sh", "-c", script), ["Init"] = true,
            },
            ["Networks"] = new JsonArray(new JsonObject { ["Target"] = "bench" }),
        },
        ["Mode"] = mode,
        ["EndpointSpec"] = port is null ? null : new JsonObject
        {
            ["Ports"] = new JsonArray(
                new JsonObject { ["Protocol"] = "tcp", ["TargetPort"] = 80, ["PublishedPort"] = port, ["PublishMode"] = "ingress" }),
        },
    });

    private static async Task RunningAsync(EngineDriver api, int tasks)
    {
        while ((await api.GetAsync("tasks")).AsArray().Count(t => t!["Status"]!["State"]!.GetValue<string>() == "running") < tasks)
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
    }
}
