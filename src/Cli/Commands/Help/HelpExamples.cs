namespace Orchestrator.Cli.Commands.Help;

/// <summary>A command line, and its effect in a few words.</summary>
internal sealed record HelpExample(string Line, string Effect);

/// <summary>The examples at the start of a command's help and manual page. A test parses each of them.</summary>
internal static class HelpExamples
{
    /// <param name="path">The command's full name, such as <c>orch stack deploy</c>.</param>
    internal static IReadOnlyList<HelpExample> For(string path) => path.Split(' ') switch
    {
        ["orch"] =>
        [
            new("orch setup root@192.0.2.1", "set up a server, through ssh"),
            new("orch stack deploy -c compose.yml shop", "deploy a Compose file"),
            new("orch stack logs --follow shop", "read its logs"),
            new("orch stack rollback shop", "undo the last deploy"),
            new("orch problems", "see what is wrong"),
            new("orch swarm update --acme-directory letsencrypt", "get certificates for HTTPS"),
            new("orch volume snapshots shop_data", "list the backups of a volume"),
            new("orch volume restore shop_data", "return to the latest backup"),
            new("orch swarm update --notify URL", "get alerts in a chat or on a phone"),
            new("orch user create ci --role deployer --stack shop", "deploy from CI"),
            new("orch setup --name prod root@192.0.2.2", "add a server to the cluster prod"),
            new("orch node replace host1 root@192.0.2.4", "replace a node"),
            new("orch node upgrade --all", "upgrade orch"),
        ],
        [_, "stack", ..] => Select(path, Stacks),
        [_, "service", ..] => Select(path, Services),
        [_, "swarm" or "node", ..] => Select(path, Cluster),
        [_, "container" or "image", "run" or "exec" or "logs" or "build"] words => For($"orch {words[2]}"),
        _ => Select(path, Others),
    };

    private static HelpExample[] Stacks =>
    [
        new("orch stack deploy -c stack.yml shop", "deploy or update, and wait until it runs"),
        new("orch stack deploy -c stack.yml --dry-run shop", "show what would change"),
        new("orch stack deploy shop", "read compose.yml and compose.orch.yml"),
        new("orch stack deploy -c stack.yml -c prod.yml shop", "merge two files"),
        new("orch stack ps shop", "its tasks, and why one fails or waits"),
        new("orch stack logs --follow --tail 20 shop", "the logs of all its services"),
        new("orch stack rollback shop", "undo the last deploy"),
        new("orch stack rollback --to 3 shop", "go to a version of its history"),
        new("orch stack env set shop MODE=live", "keep a variable for its file"),
        new("orch stack rm shop", "remove it; its volumes stay"),
    ];

    private static HelpExample[] Services =>
    [
        new("orch service create --name web -p 8080:80 nginx", "port 8080 on every node"),
        new("orch service create --name web --route shop.example nginx", "with HTTPS"),
        new("orch service ps shop_web", "its tasks, and why one fails or waits"),
        new("orch service ps -f desired-state=running shop_web", "without ended tasks"),
        new("orch service logs --follow --tail 20 shop_web", "the logs of all replicas"),
        new("orch service scale shop_web=5", "run five replicas"),
        new("orch service update --image shop:8 shop_web", "roll out another image"),
        new("orch service update --env-add MODE=live shop_web", "set a variable"),
        new("orch service update --force shop_web", "replace all tasks"),
        new("orch service run -it shop_web -- sh", "a console beside its tasks"),
        new("orch service run shop_report", "run a job now"),
        new("orch service rollback shop_web", "undo the last update"),
    ];

    private static HelpExample[] Cluster =>
    [
        new("orch swarm init", "make this server a cluster of one node"),
        new("orch swarm init --advertise-addr 192.0.2.1", "choose among its addresses"),
        new("orch swarm join-token worker", "print the command that joins a server"),
        new("orch swarm join --token TOKEN 192.0.2.1:2377", "join a cluster"),
        new("orch swarm update --acme-directory letsencrypt", "get certificates for routes"),
        new("orch swarm update --notify https://ntfy.example/ops", "get a message when something fails"),
        new("orch swarm backup swarm.backup", "save services, secrets and keys"),
        new("orch swarm restore swarm.backup", "continue from a backup"),
        new("orch swarm import --from ssh://manager1", "move a Docker Swarm here"),
        new("orch swarm import --from ssh://web1 --project notes", "or a Compose project"),
        new("orch swarm import --back", "go back to Docker"),
        new("orch node ls", "the nodes and their states"),
        new("orch node add root@192.0.2.4", "install orch over SSH, and join"),
        new("orch node add --manager root@192.0.2.5", "the same for a manager"),
        new("orch node replace host1 root@192.0.2.4", "put a new server in its place"),
        new("orch node upgrade --all --release ./release", "upgrade all nodes, one at a time"),
        new("orch node update --availability drain host2", "move its tasks away"),
        new("orch node update --label-add disk=ssd host2", "label it for constraints"),
    ];

    private static HelpExample[] Others =>
    [
        new("orch setup root@192.0.2.1", "make a cluster of one node"),
        new("orch setup --name prod --firewall root@192.0.2.2", "add one to prod, with ufw switched on"),
        new("orch setup --dry-run root@web1 root@web2 root@web3", "show the plan for three"),
        new("orch setup --name staging admin@192.0.2.9", "make a separate cluster"),
        new("orch run --rm -it busybox sh", "a shell in a new container"),
        new("orch run -d --name web -p 8080:80 nginx", "in the background, on port 8080"),
        new("orch exec -it shop_db sh", "a shell in a service's only task"),
        new("orch exec shop_web.2 env", "in the second replica, on any node"),
        new("orch forward shop_db:5432", "the database on localhost:5432"),
        new("orch forward 8080:shop_web:80", "on another local port"),
        new("orch logs --follow --tail 20 web", "a container's log"),
        new("orch logs shop_web", "the logs of a service's replicas"),
        new("orch user create ci --role deployer --stack shop", "a token for a CI job; set ORCH_TOKEN to it"),
        new("orch user create ann --role viewer -o ann.dockercontext", "also a file for docker"),
        new("orch user update ci --grant-add network:proxy", "allow a shared network"),
        new("orch user rm ci", "revoke, and end its connections"),
        new("orch ps --all", "also containers that have ended"),
        new("orch build -t shop:7 .", "build the Dockerfile of this folder"),
        new("orch build watch -t shop https://git.example/shop.git#main", "build each commit"),
        new("orch secret create db_password password.txt", "store a file as a secret"),
        new("orch secret ls", "the names, never the content"),
        new("orch config create nginx_conf nginx.conf", "store a file for services"),
        new("orch network create -d overlay --attachable lan", "a network across nodes"),
        new("orch volume ls", "the volumes, their nodes and backups"),
        new("orch volume move shop_data host2", "move the data and its task"),
        new("orch volume backup shop_data", "back it up now"),
        new("orch volume backup shop", "back up all volumes of a stack now"),
        new("orch volume restore shop_data", "return to its latest backup"),
        new("orch problems", "what is wrong now"),
        new("orch problems ack VolumeWritesLost shop_data", "a past problem has been seen"),
        new("orch problems silence NodeDown host3 --for 2h", "no alert during a maintenance"),
        new("orch alert ls", "the problems that were announced"),
        new("orch alert test", "send a message to every receiver"),
        new("orch route ls", "host names, backends and certificates"),
        new("orch route logs --follow", "the requests of all nodes"),
        new("orch top", "nodes, services and failures, live"),
        new("orch top web", "the processes of a container"),
        new("orch daemon --validate", "check /etc/orch/daemon.json"),
        new("orch system check", "can this machine run containers?"),
        new("orch system df", "the disk space that orch uses"),
        new("orch lab up 3", "three hosts on this machine"),
        new("orch lab exec host1 -- orch node ls", "run a command on one of them"),
        new("orch lab down", "remove them"),
        new("orch help stack deploy", "the help of one command"),
    ];

    /// <summary>A command has its own examples. A group has the first example of each of its commands.</summary>
    private static HelpExample[] Select(string path, HelpExample[] all)
    {
        var own = all.Where(example => $"{example.Line} ".StartsWith($"{path} ", StringComparison.Ordinal));
        return path.Count(c => c == ' ') > 1 ? [.. own] : [.. own.DistinctBy(example => example.Line.Split(' ').ElementAtOrDefault(2))];
    }
}
