namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>The logs of a stack with a service on each node, and the same lines in a container.</summary>
internal static class LogScene
{
    private const string Last = "the last line";

    internal static Scene Create(int scale)
    {
        var lines = 6_000 * scale;
        var write = $"seq {lines} | sed 's|.*|192.0.2.7 - - GET /orders/& HTTP/1.1 200 1532 Mozilla/5.0 (X11; Linux x86_64) 12ms|'; "
            + $"echo {Last}; exec sleep 1d";
        var prepare = $"""
            docker run -d --name talker --init busybox:latest sh -c "{write}"
            for log in 'logs talker' 'service logs talk_near' 'service logs talk_far'; do
                until docker $log --tail 1 | grep -q '{Last}'; do sleep 0.2; done
            done
            """;
        const string clear = "docker rm -f talker; docker stack rm talk";
        var written = new SceneState(
            $"orch stack deploy --detach -c talk.yml talk\n{prepare}",
            $"docker stack deploy --detach --resolve-image never -c talk.yml talk\n{prepare}");
        var file = $$"""
            version: '3.8'
            x-talker: &talker {image: "busybox:latest", init: true, command: [sh, -c, "{{write}}"]}
            services:
              near: {<<: *talker, deploy: {placement: {constraints: [node.role==manager]} } }
              far: {<<: *talker, deploy: {placement: {constraints: [node.role==worker]} } }
            """;
        return new($"{lines} lines in each log", ListRows(written))
        {
            Arrange = folder => File.WriteAllTextAsync($"{folder}/talk.yml", file),
            Cleared = new(clear, clear) { IsReached = RunningTasks.None },
        };
    }

    private static SurveyRow[] ListRows(SceneState written) =>
    [
        Read("logs", written, "logs talker"),
        Read("service logs", written, "service logs talk_far"),
        Read("service logs --tail", written, "service logs --tail 100 talk_far") with
        {
            Page = ["open /services/talk_far?show=logs", $"line {Last}"],
        },
        new("service logs --grep", written, $"orch service logs --grep '{Last}' talk_far")
        {
            Prints = Last, Peer = new("Docker", $"docker service logs talk_far | grep '{Last}'"),
        },
        new("stack logs", written, "orch stack logs talk")
        {
            Prints = Last, Peer = new("Docker", "docker service logs talk_near & docker service logs talk_far; wait $!"),
        },
    ];

    private static SurveyRow Read(string name, SceneState written, string words) =>
        new(name, written, $"orch {words}") { Prints = Last, Docker = $"docker {words}", Peer = PeerCommand.Docker($"docker {words}") };
}
