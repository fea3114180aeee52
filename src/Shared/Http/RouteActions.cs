namespace Orchestrator.Shared.Http;

/// <summary>Says what a route does, in the words of the commands: <c>DELETE /volumes/{name}</c> is "remove volumes".</summary>
internal static class RouteActions
{
    /// <summary>The last words of a path that are its verb too.</summary>
    private static readonly string[] Verbs =
    [
        "create", "prune", "update", "start", "stop", "restart", "kill", "pause", "unpause", "resume", "rename", "promote", "move",
        "abandon", "restore", "verify", "release", "push", "pull", "tag", "search", "enable", "disable", "upgrade", "join", "leave",
        "unlock", "silence", "test", "check", "trace",
    ];

    /// <summary>The first words of a path that are not the plural of its objects.</summary>
    private static readonly Dictionary<string, string> Nouns = new(StringComparer.Ordinal)
    {
        ["swarm"] = "the cluster", ["registry"] = "the cluster's registry", ["network"] = "connections", ["audit"] = "the audit trail",
        ["cluster-volumes"] = "cluster volumes", ["snapshots"] = "backups", ["storage"] = "disk usage",
        ["system"] = "disk usage", ["usage"] = "resource usage", ["proxy"] = "the requests of all stacks",
    };

    /// <summary>The other actions, by the path's first word, or its first and last. A method in front narrows a row.</summary>
    private static readonly Dictionary<string, string> Others = new(StringComparer.Ordinal)
    {
        ["auth"] = "log in to registries", ["whoami"] = "log in to the cluster's registry", ["distribution"] = "look up images",
        ["build"] = "build images", ["build prune"] = "prune the build cache", ["build cancel"] = "cancel builds",
        ["grpc"] = "build with BuildKit", ["session"] = "build with BuildKit", ["commit"] = "make images from containers",
        ["containers create"] = "run or create containers outside of services", ["containers attach"] = "attach to containers",
        ["containers ws"] = "attach to containers", ["containers wait"] = "wait for containers",
        ["containers archive"] = "copy the files of containers", ["containers export"] = "copy the files of containers",
        ["containers changes"] = "list the files of containers", ["containers files"] = "list the files of containers",
        ["containers exec"] = "run commands in containers", ["exec"] = "run commands in containers",
        ["images create"] = "pull images", ["images get"] = "save images", ["images load"] = "load images",
        ["images history"] = "read the history of images", ["images lookup"] = "look up images", ["images volumes"] = "look up images",
        ["networks connect"] = "connect containers to networks", ["networks disconnect"] = "disconnect containers from networks",
        ["node"] = "work on a node directly", ["nodes volumes"] = "remove volumes", ["problems ack"] = "acknowledge problems",
        ["prune"] = "prune all nodes", ["rebalance"] = "rebalance the cluster", ["GET rebalance"] = "see the moves of all stacks' tasks",
        ["registry tokens"] = "manage the registry's tokens", ["DELETE registry images"] = "remove images from the cluster's registry",
        ["services command"] = "run commands in services", ["services forward"] = "forward the ports of services",
        ["services run"] = "run jobs", ["services cancel"] = "cancel jobs", ["services rollback"] = "roll back services",
        ["services preview"] = "roll back services", ["snapshots"] = "read backups", ["volumes cancel"] = "cancel restores",
        ["PUT stacks"] = "deploy stacks", ["PUT watches"] = "watch branches", ["watches preview"] = "watch branches",
        ["stacks preview"] = "plan a deploy or a rollback", ["stacks files"] = "deploy stacks", ["stacks mounts"] = "deploy stacks",
        ["stacks paths"] = "deploy stacks", ["stacks rollback"] = "roll back stacks", ["stacks env"] = "change the variables of stacks",
        ["stacks maintenance"] = "switch maintenance pages on or off", ["swarm init"] = "create a cluster",
        ["swarm update"] = "change the cluster's settings", ["swarm unlockkey"] = "read the unlock key",
        ["swarm backup"] = "back up the cluster", ["swarm snapshots"] = "read backups", ["swarm read"] = "read backups",
        ["swarm takeover"] = "take over from a manager",
        ["users rotate"] = "replace the tokens of users", ["volumes backup"] = "back up volumes",
        ["volumes archive"] = "copy the files of volumes", ["volumes stat"] = "copy the files of volumes",
        ["volumes snapshots"] = "read backups", ["volumes file"] = "read backups", ["volumes preview"] = "restore volumes",
    };

    internal static string Describe(ApiRoute route)
    {
        string[] words = [.. route.Template.Where(part => part != "orch" && part[0] != '{')];
        var (first, last) = (words[0], words.Length > 1 ? words[^1] : "");
        var key = $"{first} {last}".TrimEnd();
        foreach (var row in (string[])[$"{route.Method} {key}", key, $"{route.Method} {first}", first])
        {
            if (Others.TryGetValue(row, out var action))
                return action;
        }

        var verb = route.Method switch
        {
            _ when Verbs.Contains(last) => last,
            "GET" or "HEAD" => "see",
            "DELETE" => "remove",
            _ => "change",
        };
        return $"{verb} {Nouns.GetValueOrDefault(first, first)}";
    }
}
