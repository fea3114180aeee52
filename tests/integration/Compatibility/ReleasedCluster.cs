using Orchestrator.Linux;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>A lab for the files in <c>Released/VERSION/cluster</c>. Its hosts have the names and addresses of the fixture's.</summary>
internal sealed class ReleasedCluster(LabCluster lab, ReleasedFixture fixture) : IAsyncDisposable
{
    internal const string Backups = "cluster/backups.tar.gz";

    internal LabCluster Lab => lab;

    internal ReleasedFixture Fixture => fixture;

    /// <summary>The logs of ended tasks would expire a week after the fixture was written, so the hosts keep them for 100 years.</summary>
    internal static async Task<ReleasedCluster> CreateAsync(string version, int hosts) =>
        new(await LabCluster.UpAsync(hosts, "--apart", "--daemon-arg=--task-logs-max-age=876000h"), new(version));

    /// <summary>A path in a host's data root.</summary>
    internal string At(string host, string path = "") => Path.Combine(new LabPaths(lab.Root, lab.Name).Data(host), path);

    /// <summary>Gives the hosts the fixture's data roots, and leaves them powered off.</summary>
    internal async Task ReplaceDisksAsync()
    {
        await lab.PowerOffAsync([.. lab.Hosts]);
        foreach (var host in lab.Hosts)
            await ReplaceDiskAsync(host, $"cluster/{host}.tar.gz");
    }

    /// <summary>The host must be powered off.</summary>
    internal Task ReplaceDiskAsync(string host, string archive)
    {
        FileTree.Delete(At(host));
        return fixture.UnpackAsync(archive, At(host));
    }

    internal async Task PowerOnAsync(string host)
    {
        await lab.PowerOnAsync(host);
        await UnpackBackupsAsync(host);
    }

    internal Task UnpackBackupsAsync(string host) => fixture.UnpackAsync(Backups, $"/proc/{lab.DaemonPid(host)}/root/run/backups");

    /// <summary>Runs a command on the manager, which must succeed.</summary>
    internal async Task<string> OrchAsync(params string[] arguments) => (await lab.OrchAsync("host1", arguments)).Succeeded().Output;

    internal async Task<string[]> LinesAsync(params string[] arguments) =>
        (await OrchAsync(arguments)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Runs a command outside of the cluster, with the token of the fixture's user of that role.</summary>
    internal Task<ShellResult> RunAsUserAsync(string role, params string[] arguments) =>
        lab.InsideAsync(LabPaths.Switch, ["env", $"ORCH_TOKEN={fixture.Id(role)}", "orch", .. arguments]);

    /// <summary>The code, subject and severity of each problem.</summary>
    internal async Task<string[]> ListProblemsAsync() =>
        (await lab.OrchAsync("host1", "problems", "--all", "--format", "{{.Code}} {{.Subject}} {{.Severity}}")).Output.Split('\n');

    /// <summary>Waits until a host's proxy serves the file to a client that trusts only the fixture's certificates.</summary>
    internal Task ServesAsync(string host, string site, string file, string content) =>
        ServesAtAsync(lab.Address(host), site, file, content);

    internal Task ServesAtAsync(string address, string site, string file, string content) => Shell.EventuallyAsync(
        $"'{content}' from {site} at {address}",
        () => lab.InsideAsync(
            LabPaths.Switch, "curl", "-sS", "--noproxy", "*", "--max-time", "10", "--cacert", fixture.At("cluster/trusted.pem"),
            "--resolve", $"{site}:443:{address}", $"https://{site}/{file}"),
        response => response.Output == content);

    public ValueTask DisposeAsync() => lab.DisposeAsync();
}
