using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Types wrong values that only a manager refuses, and reads the errors.</summary>
public sealed partial class WrongFlagTests
{
    private const string Create = "service create --detach --no-resolve-image --name new";
    private const string Update = "service update --detach --no-resolve-image app_web";
    private const string Acme = "swarm update --acme-directory https://localhost:1/acme";

    /// <summary>A command, and the beginnings of lines that its error has.</summary>
    private static readonly string[][] Cases =
    [
        ["swarm update --cert-expiry 1m --max-snapshots 3", "--cert-expiry: ", "--max-snapshots: "],
        ["swarm update --dispatcher-heartbeat 1ms --node-lost-after 1ms", "--dispatcher-heartbeat: ", "--node-lost-after: "],
        ["swarm update --encrypt --encrypt-key-expiry 1s", "--encrypt-key-expiry: "],
        ["swarm update --external-ca protocol=cfssl,url=https://localhost:1", "--external-ca: "],
        ["swarm update --proxy-node-label =x --proxy-trusted x", "--proxy-node-label: ", "--proxy-trusted: "],
        ["swarm update --proxy-protocol-from x --traefik-option a=b", "--proxy-protocol-from: ", "--traefik-option: "],
        ["swarm update --proxy-default-certificate none_such", "--proxy-default-certificate: "],
        ["swarm update --notify-after 2h --notify-heartbeat x", "--notify-after: ", "--notify-heartbeat: "],
        ["swarm update --notify https://localhost:1/a --notify https://localhost:1/a", "--notify: "],
        ["swarm update --backup-to /backups --backup-password none_such", "--backup-password: "],
        [$"{Acme} --acme-email x --acme-dns-hook ../x", "--acme-email: ", "--acme-dns-hook: "],
        [$"{Create}% --limit-memory 1k --reserve-cpu 0.00001 app", "--name: ", "--limit-memory: ", "--reserve-cpu: "],
        [$"{Create} -p 80:80 -p 80:81 --endpoint-mode dnsrr app", "--publish: ", "--endpoint-mode: "],
        [$"{Create} --workdir x --stop-signal X --cap-add X --dns x app", "--workdir: ", "--stop-signal: ", "--cap-add: ", "--dns: "],
        [$"{Create} --pid x --uts x --cpuset-cpus x --ulimit x=1 app", "--pid: ", "--uts: ", "--cpuset-cpus: ", "--ulimit: "],
        [$"{Create} --schedule x --addresses stable app", "--schedule: ", "--addresses: "],
        [$"{Create} --health-cmd x --health-interval 0.5ms --log-driver x app", "--health-interval: ", "--log-driver: "],
        [$"{Create} --autoscale-min 5 --autoscale-max 3 --autoscale-cpu 50% app", "--autoscale-m"],
        [$"{Update} --limit-pids -5 --constraint-add x --dns-add x", "--limit-pids: ", "--constraint-add: ", "--dns-add: "],
        [$"{Update} --mount-add src=v,dst=/v --replicas 99999999", "--mount-add: ", "--replicas: "],
        ["service scale --detach app_web=99999999", "Error response from daemon: 99999999 replicas"],
        ["user create a%b --role deployer --grant x --constraint x", "'a%b' is not", "--stack: ", "--grant: ", "--constraint: "],
        ["user create ann --role viewer --address http://x", "--address: "],
        ["node update --role worker host1", "--role: "],
        ["node demote host1"],
        ["secret create a/b /dev/null", "invalid name 'a/b'", "secret data must be"],
        ["config create --template-driver x a /dev/null", "--template-driver: "],
        ["registry enable --copies 50 --name a_%", "--copies: ", "--name: "],
        ["stack env set app 1x=y", "'1x' is not"],
        ["problems silence X --for 1h", "'X' is not"],
        ["volume move app host2", "Error response from daemon: volume app not found among", "app is a stack"],
    ];

    [Fact]
    public async Task An_error_names_the_flag_or_the_value_and_no_field_or_route_of_the_API()
    {
        await using var lab = await AdviceLab.StartAsync();
        await lab.DeployWebAsync();
        lab.CheckRequests();
        var wrong = new List<string>();
        foreach (var row in Cases)
        {
            var ran = await lab.TryAsync(row[0].Split(' '));
            var isComplete = row.Skip(1).All(start => $"\n{ran.Error}".Contains($"\n{start}", StringComparison.Ordinal));
            if (ran.ExitCode != 1 || !isComplete || FieldOrRoute().IsMatch(ran.Error))
                wrong.Add($"{row[0]}\n{ran.Error}");
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    public async Task A_stack_whose_port_another_stack_has_is_told_how_to_run_beside_it()
    {
        await using var lab = await AdviceLab.StartAsync();
        await lab.DeployWebAsync("ports: ['127.0.0.1:5432:5432']");
        var file = await lab.WriteAsync("project/staging/compose.yml", "include: [../compose.yml]");
        var deploy = $"stack deploy --detach --resolve-image never -c {file} staging";
        var advice = (await lab.TryAsync(deploy.Split(' '))).Error.Split('"')[^2];
        await lab.WriteAsync("project/staging/compose.orch.yml", $"services: {{web: {{{advice}}}}}");
        await lab.RunAsync(deploy);
        Assert.Empty(lab.State.ServiceIndex.Named("staging_web")!.Endpoint.Ports);
    }

    [GeneratedRegex(
        @"(^|: |; )[A-Z][\w.\[\]]*: |\b(GET|PUT|POST|DELETE) /", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex FieldOrRoute();
}
