using System.Net;
using System.Text;
using Orchestrator.Server.Lab;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>The commands, networks and objects of a lab. The host <c>switch</c> is outside of the cluster.</summary>
internal static class LabAccess
{
    /// <summary>The command line on this machine, as a client of the host's daemon.</summary>
    internal static CommandRunner Orch(this LabCluster lab, string host = "host1") =>
        new([lab.Program, "-H", $"unix://{lab.Socket(host)}"]);

    /// <summary>Today's command line, for commands that only look. A released program is no native build, and starts slowly.</summary>
    internal static CommandRunner Observer(this LabCluster lab) => new([OrchBinary.Path, "-H", $"unix://{lab.Socket("host1")}"]);

    internal static CommandRunner Inside(this LabCluster lab, string host) => new([.. lab.Command("exec", host, "--")]);

    internal static LabNetwork Network(this LabCluster lab, string host = LabPaths.Switch) => new($"{lab.ProcFolder(host)}/ns/net");

    internal static string DataRoot(this LabCluster lab, string host) => new LabPaths(lab.Root, lab.Name).Data(host);

    /// <summary>The host's address with a port, as a URL has them.</summary>
    internal static string Endpoint(this LabCluster lab, string host, int port) =>
        new IPEndPoint(IPAddress.Parse(lab.Address(host)), port).ToString();

    /// <summary>Waits for a running container on the host whose name matches.</summary>
    internal static async Task<LabContainer> ContainerAsync(this LabCluster lab, string host, string name)
    {
        var orch = lab.Orch(host);
        var id = (await orch.EventuallyAsync($"ps -q --filter name={name}", ".")).Split('\n')[0];
        var fields = (await orch.RunAsync(
            "inspect -f '{{.NetworkSettings.SandboxKey}}{{range .NetworkSettings.Networks}},{{.IPAddress}}{{end}}' " + id)).Split(',');
        return new(id, fields[1], orch.With($"exec {id}"), lab.Inside(host).With($"nsenter --net={fields[0]}"),
            new LabNetwork($"{lab.ProcFolder(host)}/root{fields[0]}"));
    }

    internal static async Task<IReadOnlyList<T>> ListAsync<T>(this LabCluster lab, string manager, string path)
    {
        var json = await CommandRunner.Machine.RunAsync($"curl -fsS --max-time 20 --unix-socket {lab.Socket(manager)} http://orch{path}");
        return ModelJson.Read<IReadOnlyList<T>>(Encoding.UTF8.GetBytes(json));
    }

    /// <summary>The tasks that are meant to run, in the order of their slots.</summary>
    internal static async Task<ServiceTask[]> LiveTasksAsync(this LabCluster lab, string manager = "host1") =>
    [
        .. (await lab.ListAsync<ServiceTask>(manager, "/tasks"))
            .Where(task => task.DesiredState is TaskState.Ready or TaskState.Running).OrderBy(task => task.Slot),
    ];

    internal static bool IsServing(this ServiceTask task) => task.Status is { State: TaskState.Running, Err: null or "" };

    /// <summary>The leader, and one of the other managers.</summary>
    internal static async Task<(string Leader, string Follower)> RolesAsync(this LabCluster lab)
    {
        var leader = await Shell.EventuallyAsync("a leader", () => lab.LeaderAsync("host1"), host => host is not null);
        return (leader!, leader == "host1" ? "host2" : "host1");
    }

    /// <param name="file">Below the repository's root.</param>
    internal static Task DeployFileAsync(this CommandRunner orch, string file, string arguments) =>
        orch.RunAsync($"stack deploy -c '{Checkout.At(file)}' {arguments}");

    /// <summary>Runs the script <c>examples/images/NAME/make</c> against a host.</summary>
    internal static Task MakeImageAsync(this LabCluster lab, string host, string name, string arguments = "") =>
        new CommandRunner([Checkout.At($"examples/images/{name}/make")])
            .WithVariable("ORCH", OrchBinary.Path).WithVariable("ORCH_HOST", $"unix://{lab.Socket(host)}").RunAsync(arguments);

    private static string ProcFolder(this LabCluster lab, string host) =>
        $"/proc/{(host == LabPaths.Switch ? lab.State.Switch : lab.State.Host(host).Holder)!.Process.Pid}";
}
