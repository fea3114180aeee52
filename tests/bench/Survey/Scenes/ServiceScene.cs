namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>One service without data on both nodes, beside Docker Swarm.</summary>
internal static class ServiceScene
{
    private const string Worker = "$(docker node ls -q --filter role=worker)";
    private const string Activate = $"docker node update --availability active {Worker}";
    private const string Remove = $"{Activate}; docker service ls -q | xargs -r docker service rm";

    internal static Scene Create(int scale)
    {
        var replicas = 2 * scale;

        // The docker CLI prepares both clusters. It would watch the new tasks for 5 s.
        var create = $"""
            {Remove}
            docker service create --detach --no-resolve-image --name web --replicas {replicas} --init -e VERSION=1 --update-monitor 1ms \
                --rollback-monitor 1ms --update-parallelism 0 --rollback-parallelism 0 busybox:latest httpd -f
            {WaitFor(replicas)}
            """;
        var update = $"{create}\ndocker service update --detach --no-resolve-image --env-add VERSION=2 web\n"
            + "until docker service inspect --format '{{.UpdateStatus.State}}' web | grep -q completed; do sleep 0.1; done";
        var first = new SceneState(create, create) { IsReached = RunningTasks.Are(replicas, version: 1) };
        var second = new SceneState(update, update) { IsReached = RunningTasks.Are(replicas, version: 2) };
        SurveyRow[] rows =
        [
            new("service rollback", second, "orch service rollback web")
            {
                To = first, Docker = "docker service rollback --detach web",
                Peer = PeerCommand.Swarm("docker service rollback --detach web"),
                Page = ["open /services/web", "see Roll back", "start", "click Roll back", "confirm Roll back", "done Rolling back"],
            },
            new("service ps", first, "orch service ps web")
            {
                Prints = $"web.{replicas}", Docker = "docker service ps web", Peer = PeerCommand.Docker("docker service ps web"),
            },
            new("node drain", first, "orch node update --availability drain host2")
            {
                To = new("") { IsReached = RunningTasks.ShareOneNode(replicas) }, Docker = "docker node update --availability drain host2",
                Peer = PeerCommand.Swarm($"docker node update --availability drain {Worker}"),
                Page = ["open /nodes", "follow host2", "click Drain", "start", "confirm Drain", "done host2 is drained"],
            },
        ];
        var clear = $"{Remove}\nwhile docker ps -q | grep -q .; do sleep 0.1; done";
        return new($"{replicas} replicas", rows) { Cleared = new(clear, clear) { IsReached = RunningTasks.None } };
    }

    private static string WaitFor(int replicas) =>
        $"until docker service ls --format '{{{{.Replicas}}}}' | grep -qx {replicas}/{replicas}; do sleep 0.1; done";
}
