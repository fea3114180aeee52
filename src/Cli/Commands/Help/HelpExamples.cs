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
            new("orch setup root@192.0.2.1", "set up a server over ssh"),
            new("orch stack deploy -c compose.yml shop", "deploy a Compose file"),
            new("orch stack logs --follow shop", "read its logs"),
            new("orch stack rollback shop", "undo the last deploy"),
            new("orch problems", "see what is wrong"),
            new("orch swarm update --acme-directory letsencrypt", "get HTTPS certificates from Let's Encrypt"),
            new("orch volume snapshots shop_data", "list the backups of a volume"),
            new("orch volume restore shop_data", "restore the latest backup"),
            new("orch swarm update --notify URL", "get alerts by chat, phone or email"),
            new("orch swarm update --dashboard orch.example.com", "serve the web dashboard at a host name"),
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
        new("orch stack deploy -c stack.yml shop", "deploy or update, and wait until it is running"),
        new("orch stack deploy -c stack.yml --dry-run shop", "show what would change"),
        new("orch stack deploy shop", "read compose.yml and compose.orch.yml"),
        new("orch stack deploy -c stack.yml -c prod.yml shop", "merge two files"),
        new("orch stack ps shop", "list tasks, and why one is failing or pending"),
        new("orch stack logs --follow --tail 20 shop", "follow the logs of all services"),
        new("orch stack rollback shop", "undo the last deploy"),
        new("orch stack rollback --to 3 shop", "roll back to a specific version"),
        new("orch stack env set shop MODE=live", "store a variable for the Compose file"),
        new("orch stack rm shop", "remove the stack, but keep its volumes"),
    ];

    private static HelpExample[] Services =>
    [
        new("orch service create --name web -p 8080:80 nginx", "publish port 8080 on every node"),
        new("orch service create --name web --route shop.example nginx", "with HTTPS"),
        new("orch service ps shop_web", "list tasks, and why one is failing or pending"),
        new("orch service ps -f desired-state=running shop_web", "hide stopped tasks"),
        new("orch service logs --follow --tail 20 shop_web", "follow the logs of all replicas"),
        new("orch service scale shop_web=5", "run five replicas"),
        new("orch service update --image shop:8 shop_web", "rolling update to a new image"),
        new("orch service update --env-add MODE=live shop_web", "set a variable"),
        new("orch service update --force shop_web", "replace all tasks"),
        new("orch service run -it shop_web -- sh", "open a shell in a one-off container"),
        new("orch service run shop_report", "run a job now"),
        new("orch service rollback shop_web", "undo the last update"),
    ];

    private static HelpExample[] Cluster =>
    [
        new("orch swarm init", "create a single-node cluster on this server"),
        new("orch swarm init --advertise-addr 192.0.2.1", "choose the address to use"),
        new("orch swarm join-token worker", "print the command to join a server"),
        new("orch swarm join --token TOKEN 192.0.2.1:2377", "join a cluster"),
        new("orch swarm update --acme-directory letsencrypt", "get HTTPS certificates from Let's Encrypt"),
        new("orch swarm update --notify https://ntfy.example/ops", "get an alert when something fails"),
        new("orch swarm update --dashboard orch.example.com", "serve the web dashboard at a host name"),
        new("orch swarm backup swarm.backup", "back up services, secrets and keys"),
        new("orch swarm restore swarm.backup", "restore the cluster from a backup"),
        new("orch swarm import --from ssh://manager1", "migrate from Docker Swarm"),
        new("orch swarm import --from ssh://web1 --project notes", "migrate a Compose project"),
        new("orch swarm import --back", "go back to Docker"),
        new("orch node ls", "list the nodes and their status"),
        new("orch node add root@192.0.2.4", "install orch over SSH and add a node"),
        new("orch node add --manager root@192.0.2.5", "add a manager"),
        new("orch node replace host1 root@192.0.2.4", "replace a node with a new server"),
        new("orch node upgrade --all --release ./release", "upgrade all nodes, one at a time"),
        new("orch node reboot --all", "reboot all nodes, one at a time"),
        new("orch node update --availability drain host2", "move its tasks to other nodes"),
        new("orch node update --label-add disk=ssd host2", "add a label for placement constraints"),
    ];

    private static HelpExample[] Others =>
    [
        new("orch setup root@192.0.2.1", "create a single-node cluster"),
        new("orch setup --name prod --firewall root@192.0.2.2", "add a server to prod, and enable ufw"),
        new("orch setup --dry-run root@web1 root@web2 root@web3", "show the plan for three servers"),
        new("orch setup --name staging admin@192.0.2.9", "create a separate cluster"),
        new("orch run --rm -it busybox sh", "open a shell in a new container"),
        new("orch run -d --name web -p 8080:80 nginx", "run in the background, on port 8080"),
        new("orch exec -it shop_db sh", "open a shell in a service's only task"),
        new("orch exec shop_web.2 env", "run in the second replica, on any node"),
        new("orch forward shop_db:5432", "reach the database at localhost:5432"),
        new("orch forward 8080:shop_web:80", "use a different local port"),
        new("orch logs --follow --tail 20 web", "a container's log"),
        new("orch logs shop_web", "show the logs of a service's replicas"),
        new("orch user create ci --role deployer --stack shop", "create a CI token to set as ORCH_TOKEN"),
        new("orch user create ann --role viewer -o ann.dockercontext", "also write a context file for docker"),
        new("orch user update ci --grant-add network:proxy", "allow a shared network"),
        new("orch user rm ci", "revoke access and close connections"),
        new("orch ps --all", "include stopped containers"),
        new("orch build -t shop:7 .", "build the Dockerfile in this folder"),
        new("orch build watch -t shop https://git.example/shop.git#main", "build every new commit"),
        new("orch stack watch https://git.example/shop.git#main shop", "deploy every new commit"),
        new("orch secret create db_password password.txt", "store a file as a secret"),
        new("orch secret ls", "list the names, never the values"),
        new("orch config create nginx_conf nginx.conf", "store a file for services"),
        new("orch network create -d overlay --attachable lan", "create a network that spans nodes"),
        new("orch volume ls", "list volumes, their nodes and backups"),
        new("orch volume move shop_data host2", "move the data and its task"),
        new("orch volume backup shop_data", "back it up now"),
        new("orch volume backup shop", "back up all volumes of a stack now"),
        new("orch volume restore shop_data", "restore the latest backup"),
        new("orch volume restore shop", "restore all volumes of a stack"),
        new("orch problems", "show current problems"),
        new("orch problems ack VolumeWritesLost shop_data", "acknowledge a past problem"),
        new("orch problems silence NodeDown host3 --for 2h", "mute an alert during maintenance"),
        new("orch alert ls", "list the alerts that are firing"),
        new("orch alert test", "send a test message to every receiver"),
        new("orch route ls", "list host names, backends and certificates"),
        new("orch route logs --follow", "follow the access log of all nodes"),
        new("orch top", "live view of nodes, services and failures"),
        new("orch top web", "list the processes of a container"),
        new("orch daemon --validate", "check /etc/orch/daemon.json"),
        new("orch system check", "can this machine run containers?"),
        new("orch system df", "show how much disk space orch uses"),
        new("orch lab up 3", "start three hosts on this machine"),
        new("orch lab exec host1 -- orch node ls", "run a command on one of them"),
        new("orch lab down", "remove them"),
        new("orch help stack deploy", "show help for one command"),
    ];

    /// <summary>A command has its own examples. A group has the first example of each of its commands.</summary>
    private static HelpExample[] Select(string path, HelpExample[] all)
    {
        var own = all.Where(example => $"{example.Line} ".StartsWith($"{path} ", StringComparison.Ordinal));
        return path.Count(c => c == ' ') > 1 ? [.. own] : [.. own.DistinctBy(example => example.Line.Split(' ').ElementAtOrDefault(2))];
    }
}
