namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>The life of a stack of small servers, of which every second one has a volume.</summary>
internal static class StackScene
{
    private const string DeployFirst = "orch stack deploy -c v1.yml shop", DeploySecond = "orch stack deploy -c v2.yml shop";
    private const string DeployPreview = "orch stack deploy -c v1.yml --expire 1h pr-1", RemovePreview = "orch stack rm -v --force pr-1";
    private const string RemoveAll = "orch stack rm -v --force shop";
    private const string Compose = "docker-compose -p shop -f v1.yml", Up = $"{Compose} up -d --pull never";
    private const string UpSecond = "docker-compose -p shop -f v2.yml up -d --pull never";

    internal static Scene Create(int scale)
    {
        var services = 2 * scale;
        var absent = new SceneState($"{RemovePreview}; {RemoveAll}", $"{Compose} down -v") { IsReached = RunningTasks.None };
        var first = new SceneState($"{RemovePreview}; {DeployFirst}", $"{Up} --no-recreate")
        {
            IsReached = RunningTasks.Are(services, version: 1),
        };
        return new($"{services} services", [.. ListChanges(services, absent, first)])
        {
            Cleared = absent,
            Arrange = folder => Task.WhenAll(
                File.WriteAllTextAsync($"{folder}/v1.yml", Describe(services, version: 1)),
                File.WriteAllTextAsync($"{folder}/v2.yml", Describe(services, version: 2))),
        };
    }

    /// <summary>The monitor period is a wait that the user chooses, and Compose has none.</summary>
    private static string Describe(int services, int version) => string.Join('\n',
    [
        "version: '3.8'", "services:",
        .. Enumerable.Range(1, services).Select(n => $$$"""
              s{{{n}}}:
                image: busybox:latest
                init: true
                command: [httpd, -f, -p, "80"]
                environment: {VERSION: "{{{version}}}", NAME: s{{{n}}}, LEVEL: info}
                deploy: {update_config: {monitor: 1ms}, rollback_config: {monitor: 1ms}}
                volumes: [{{{(n % 2 == 0 ? $"'v{n}:/data'" : "")}}}]
            """),
        "volumes:", .. Enumerable.Range(1, services / 2).Select(n => $"  v{2 * n}:"),
    ]);

    private static IEnumerable<SurveyRow> ListChanges(int services, SceneState absent, SceneState first)
    {
        var second = new SceneState($"{first.Orch}; {DeploySecond}", UpSecond) { IsReached = RunningTasks.Are(services, version: 2) };
        var stopped = new SceneState($"{first.Orch}; orch stack stop shop", $"{Up}; {Compose} stop") { IsReached = RunningTasks.None };
        var previewed = new SceneState($"{DeployFirst}; {DeployPreview}") { IsReached = RunningTasks.Are(2 * services) };
        var (up, update, down) = (PeerCommand.Compose(Up), PeerCommand.Compose(UpSecond), PeerCommand.Compose($"{Compose} down -v"));
        string[] deploy = ["click Preview changes", "start", "click Deploy", "done is being deployed"];
        return
        [
            new("stack deploy, first", absent, DeployFirst)
            {
                To = first, Peer = up, Docker = "docker stack deploy --detach --resolve-image never -c v1.yml shop",
                Page = ["open /deploy", "name shop", "paste v1.yml", .. deploy],
            },
            .. ListReads(first, services),
            new("stack deploy, all changed", first, DeploySecond)
            {
                To = second, Peer = update, Docker = "docker stack deploy --detach --resolve-image never -c v2.yml shop",
                Page = ["open /stacks/shop?show=file", "paste v2.yml", .. deploy],
            },
            new("stack rollback", second, "orch stack rollback shop")
            {
                To = first, Peer = update,
                Page = ["open /stacks/shop", "see Edit and deploy", "start", "click Roll back", "confirm Roll back", "done Rolling back"],
            },
            new("stack stop", first, "orch stack stop shop")
            {
                To = stopped, Peer = PeerCommand.Compose($"{Compose} stop"),
                Page = ["open /stacks/shop", "click Stop", "start", "confirm Stop", "done shop was stopped"],
            },
            new("stack start", stopped, "orch stack start shop")
            {
                To = first, Peer = PeerCommand.Compose($"{Compose} start"),
                Page = ["open /stacks/shop", "see Edit and deploy", "start", "click Start", "done shop is starting"],
            },
            new("stack rm --volumes", first, RemoveAll) { To = absent, Peer = down },
            new("preview deploy", first, DeployPreview) { To = previewed, Peer = up },
            new("preview rm", previewed, RemovePreview) { To = first, Peer = down },
            new("stack rm", first, "orch stack rm --detach=false shop")
            {
                To = new("") { IsReached = RunningTasks.None }, Peer = down, Docker = "docker stack rm shop",
                Page = ["open /stacks/shop", "click Remove", "type shop", "start", "confirm Remove", "done shop was removed"],
            },
        ];
    }

    private static IEnumerable<SurveyRow> ListReads(SceneState first, int services)
    {
        var (service, volume, ps) = ($"s{services}", $"shop_v{services}", PeerCommand.Docker("docker ps"));
        return
        [
            new("stack config", first, "orch stack config -c v1.yml")
            {
                Prints = service, IsLocal = true, Peer = PeerCommand.Compose($"{Compose} config"),
            },
            new("stack deploy, unchanged", first, DeployFirst)
            {
                Peer = PeerCommand.Compose($"{Up} --no-build"),
                Docker = "docker stack deploy --detach --resolve-image never -c v1.yml shop",
            },
            new("stack deploy --dry-run", first, "orch stack deploy --dry-run -c v2.yml shop")
            {
                Prints = service, Peer = PeerCommand.Compose($"{UpSecond} --dry-run"),
                Page = ["open /stacks/shop?show=file", "paste v2.yml", "start", "click Preview changes", "see orch stack deploy"],
            },
            new("service ls", first, "orch service ls")
            {
                Prints = service, Peer = ps, Docker = "docker service ls", Page = ["open /services", $"see shop_{service}"],
            },
            new("stack ps", first, "orch stack ps shop")
            {
                Prints = service, Peer = ps, Docker = "docker stack ps shop", Page = ["open /stacks/shop", $"see {service}"],
            },
            new("stack history", first, "orch stack history shop"),
            new("problems", first, "orch problems || [ $? = 1 ]") { Page = ["open /", "see host2"] },
            new("what-if", first, "orch what-if --drain host2 || [ $? -le 2 ]") { Prints = "host" },
            new("volume ls", first, "orch volume ls")
            {
                Peer = PeerCommand.Docker("docker volume ls"), Docker = "docker volume ls",
                Page = ["open /volumes", $"see {volume}"],
            },
            new("system df", first, "orch system df")
            {
                Prints = "Volumes", Peer = PeerCommand.Docker("docker system df"), Docker = "docker system df",
            },
            new("swarm backup", first, "echo a long passphrase >passphrase; orch swarm backup --passphrase-file passphrase cluster.backup"),
        ];
    }
}
