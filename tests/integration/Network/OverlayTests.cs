using System.Collections.Immutable;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Networks and published ports of a cluster of three hosts: what is asked for here is answered there.</summary>
public sealed class OverlayTests
{
    private const string Port = "8080";

    /// <summary>Three tasks that return their container's name and the client's address, and a client on each host.</summary>
    private const string Stack = """
        services:
          web:
            image: busybox:latest
            command: ["sh", "-c", "mkdir -p /www/cgi-bin; printf '#!/bin/sh\\necho; echo $$(hostname) $$REMOTE_ADDR\\n' > /www/cgi-bin/who; chmod +x /www/cgi-bin/who; exec busybox httpd -f -p 80 -h /www"]
            environment: {ROUND: "${ROUND:-1}"}
            stop_grace_period: 1s
            ports: ["8080:80"]
            deploy: {replicas: 3, update_config: {order: start-first}}
          ask:
            image: busybox:latest
            command: ["sleep", "1000000"]
            stop_grace_period: 0s
            deploy: {mode: global}
        """;

    [Fact]
    public async Task Tasks_respond_by_name_and_on_every_hosts_port_and_see_the_address_of_an_external_client()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await DeployAsync(lab);
        var asking = await ContainerAsync(lab, "host1", "s_ask");
        var serving = await ContainerAsync(lab, "host1", "s_web");

        var byName = await AskAsync(lab, "host1", 12, "orch", "exec", asking, "busybox", "wget", "-qO-", "http://web/cgi-bin/who");
        Assert.Equal(3, byName.Select(a => a.Container).Distinct().Count());
        Assert.Single(byName.Select(a => a.Client).Distinct()); // the asking container's own address, on all hosts

        foreach (var host in lab.Hosts)
        {
            var url = $"http://{lab.Address(host)}:{Port}/cgi-bin/who";
            Assert.All(await EveryTaskAsync(lab, "switch", "curl", "-sS", "-m60", url),
                a => Assert.Equal(lab.State.Gateway.ToString(), a.Client));
            await EveryTaskAsync(lab, "host1", "curl", "-sS", "-m60", url);
            await EveryTaskAsync(lab, "host1", "orch", "exec", asking, "busybox", "wget", "-qO-", url);
            await EveryTaskAsync(lab, "host1", "orch", "exec", serving, "busybox", "wget", "-qO-", url);
        }

        await EveryTaskAsync(lab, "host1", "curl", "-sS", "-m60", $"http://127.0.0.1:{Port}/cgi-bin/who");
        await EveryTaskAsync(lab, "host1", "curl", "-sS", "-m60", $"http://[::1]:{Port}/cgi-bin/who");
    }

    [Fact]
    public async Task A_port_on_one_address_answers_on_every_host_that_has_it()
    {
        await using var lab = await LabCluster.UpAsync(2);
        var file = Path.Combine(Path.GetTempPath(), $"orch-bound-{Environment.ProcessId}.yml");
        await File.WriteAllTextAsync(file, $$"""
            services:
              db:
                image: busybox:latest
                command: ["sh", "-c", "mkdir /www; echo db >/www/index.html; exec busybox httpd -f -p 5432 -h /www"]
                stop_grace_period: 0s
                ports: ["127.0.0.1:21432:5432", "{{lab.Address("host2")}}:21433:5432"]
              all:
                image: busybox:latest
                command: ["sh", "-c", "mkdir /www; echo all >/www/index.html; exec busybox httpd -f -p 80 -h /www"]
                stop_grace_period: 0s
                ports:
                  - {target: 80, published: 21434, host_ip: "{{lab.Address("host1")}}", mode: host}
                deploy: {mode: global}
            """);
        (await lab.OrchAsync("host1", "stack", "deploy", "-c", file, "s")).Succeeded();
        File.Delete(file);
        async Task<string> AskAsync(string from, string address, int port) =>
            (await lab.InsideAsync(from, "curl", "-sS", "-m5", $"http://{address}:{port}/")) is { ExitCode: 0 } response
                ? response.Output.Trim()
                : "-";

        foreach (var host in lab.Hosts)
        {
            Assert.Equal("db", await AskAsync(host, "127.0.0.1", 21432));
            Assert.Equal("-", await AskAsync(host, lab.Address(host), 21432));
            Assert.Equal("-", await AskAsync("switch", lab.Address(host), 21432));
            Assert.Equal(host == "host2" ? "db" : "-", await AskAsync("switch", lab.Address(host), 21433));
            Assert.Equal(host == "host1" ? "all" : "-", await AskAsync("switch", lab.Address(host), 21434));
        }

        Assert.Contains(
            $"{lab.Address("host2")}:21433->5432/tcp", (await lab.OrchAsync("host1", "service", "ls")).Output, StringComparison.Ordinal);
        Assert.Contains($"{lab.Address("host1")}:21434->80/tcp", (await lab.OrchAsync("host1", "service", "ps", "s_all")).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_request_fails_while_tasks_are_replaced_drained_and_their_daemons_crash_and_a_host_that_leaves_keeps_no_tunnel()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await DeployAsync(lab);
        await using (var external = await ExternalHost.EnterAsync(lab))
        {
            using var over = new CancellationTokenSource();
            var loops = lab.Hosts
                .Select(
                    h => RequestLoop.RunAsync($"http://{lab.Address(h)}:{Port}/cgi-bin/who", over.Token, external.To(lab.Address(h), 8080)))
                .ToList();
            await DeployAsync(lab, round: "2");
            (await lab.OrchAsync("host1", "node", "update", "--availability", "drain", "host2")).Succeeded();
            await Shell.EventuallyAsync(
                "no task on host2", () => lab.OrchAsync("host2", "ps", "-q"), r => r.Succeeded().Output.Length == 0);
            await lab.CrashDaemonsAsync("host2", "host3");
            await over.CancelAsync();
            Assert.All(await Task.WhenAll(loops), Assert.Empty);
        }

        Assert.NotEqual("", await TracesAsync(lab, "host2"));
        // Two of three managers have just crashed: the third leads nobody before they are back.
        await Shell.EventuallyAsync("host2 is demoted", () => lab.OrchAsync("host1", "node", "demote", "host2"), r => r.ExitCode == 0);
        await Shell.EventuallyAsync("host2 is a worker", () => lab.OrchAsync("host2", "swarm", "leave"), r => r.ExitCode == 0);
        Assert.Equal("", await TracesAsync(lab, "host2"));
        await Shell.EventuallyAsync(
            "host1 forgets host2", () => lab.InsideAsync("host1", "ip", "rule"), r => r.Output.Split("4789:").Length == 2 + 1);
    }

    [Fact]
    public async Task A_client_that_resolved_a_service_once_reaches_it_on_every_host_through_an_update_and_while_daemons_are_down()
    {
        await using var lab = await LabCluster.UpAsync(2);
        await DeployAsync(lab);
        var asking = await ContainerAsync(lab, "host2", "s_ask");
        var loop = lab.InsideAsync("host2", "orch", "exec", asking, "sh", "-c", """
            web=$(busybox nslookup web | awk '/^Address/ {a = $NF} END {print a}')
            ask() { busybox wget -qO- "http://$web/cgi-bin/who" || echo failed; }
            ask; : >/tmp/asks
            while [ ! -e /tmp/over ]; do ask; done
            ask; ask; ask
            """);
        await Shell.EventuallyAsync(
            "its first request", () => lab.InsideAsync("host2", "orch", "exec", asking, "cat", "/tmp/asks"), r => r.ExitCode == 0);
        await DeployAsync(lab, round: "2");
        await lab.KillDaemonAsync("host1");
        await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, TestContext.Current.CancellationToken);
        await lab.StartDaemonsAsync("host1");
        (await lab.InsideAsync("host2", "orch", "exec", asking, "touch", "/tmp/over")).Succeeded();
        var responses = (await loop).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.DoesNotContain("failed", responses);
        // Tasks of both rounds, on both hosts.
        Assert.True(responses.Select(a => a.Split(' ')[0]).Distinct().Count() >= 4, string.Join(", ", responses.Distinct()));
        Assert.Single(responses.Select(a => a.Split(' ')[1]).Distinct()); // the client is seen by its own address
    }

    [Fact]
    public async Task A_service_without_a_published_port_loses_no_request_when_its_task_moves_to_a_host_that_never_ran_it()
    {
        await using var lab = await LabCluster.UpAsync(2);
        (await lab.OrchAsync("host1", "network", "create", "--driver", "overlay", "back")).Succeeded();
        string[] create = ["service", "create", "--network", "back", "--stop-grace-period", "0s", "--constraint", "node.hostname==host1"];
        (await lab.OrchAsync("host1", [.. create, "--name", "ask", "busybox:latest", "sleep", "1000000"])).Succeeded();
        (await lab.OrchAsync("host1", [.. create, "--name", "web", "--update-order", "start-first", "--update-monitor", "1ms",
            "busybox:latest", "sh", "-c", "mkdir /www; hostname >/www/index.html; sleep 1; exec busybox httpd -f -h /www"])).Succeeded();
        await Shell.EventuallyAsync("the report of its port", () => lab.GetAsync("host1", "/tasks"),
            tasks => tasks.ToString().Contains("80/tcp", StringComparison.Ordinal));
        var asking = await ContainerAsync(lab, "host1", "ask");
        var loop = lab.InsideAsync("host1", "orch", "exec", asking, "sh", "-c", """
            ask() { busybox wget -qO- http://web/ || echo failed; }
            while [ ! -e /tmp/over ]; do ask; sleep 0.02; done
            ask
            """);
        (await lab.OrchAsync("host1", "service", "update", "--constraint-rm", "node.hostname==host1", "--constraint-add",
            "node.hostname==host2", "web")).Succeeded();
        (await lab.InsideAsync("host1", "orch", "exec", asking, "touch", "/tmp/over")).Succeeded();
        var responses = (await loop).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.DoesNotContain("failed", responses);
        Assert.Equal(await ContainerAsync(lab, "host2", "web"), responses[^1]);
    }

    private static async Task DeployAsync(LabCluster lab, string round = "1")
    {
        var file = Path.Combine(lab.Folder, "overlay.yml");
        await File.WriteAllTextAsync(file, Stack.Replace("${ROUND:-1}", round, StringComparison.Ordinal));
        (await lab.OrchAsync("host1", "stack", "deploy", "-c", file, "s")).Succeeded();
    }

    private static async Task<string> ContainerAsync(LabCluster lab, string host, string service) =>
        (await lab.OrchAsync(host, "ps", "-q", "--filter", $"name={service}")).Succeeded().Output.Split('\n')[0];

    /// <summary>Asks as often as there are tasks: a host leads its connections to them in turn.</summary>
    private static async Task<ImmutableArray<(string Container, string Client)>> EveryTaskAsync(
        LabCluster lab, string host, params string[] command)
    {
        var responses = await AskAsync(lab, host, 3, command);
        Assert.True(
            responses.Select(a => a.Container).Distinct().Count() == 3, $"{host}: {string.Join(' ', command)}: {string.Join(", ", responses)}");
        return responses;
    }

    private static async Task<ImmutableArray<(string Container, string Client)>> AskAsync(
        LabCluster lab, string host, int times, params string[] command)
    {
        var responses = ImmutableArray.CreateBuilder<(string, string)>();
        for (var i = 0; i < times; i++)
        {
            var words = (await lab.InsideAsync(host, command)).Succeeded().Output.Trim().Split(' ');
            responses.Add((words[0], words[1].Replace("::ffff:", "", StringComparison.Ordinal).Trim('[', ']')));
        }

        return responses.ToImmutable();
    }

    private static async Task<string> TracesAsync(LabCluster lab, string host) => (await lab.InsideAsync(
        host, "sh", "-c", "ip -o link show type vxlan; ip rule | grep 4789:; ip route | grep onlink; nft list tables | grep tunnels; true"))
        .Succeeded().Output;
}
