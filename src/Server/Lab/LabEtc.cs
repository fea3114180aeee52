using System.Collections.Immutable;
using System.Text;
using Orchestrator.Daemon.Settings;

namespace Orchestrator.Server.Lab;

/// <summary>Writes a host's own files for /etc: its name, and the names and addresses of all hosts.</summary>
internal static class LabEtc
{
    /// <summary>Writes the files, and returns where each is mounted in the host.</summary>
    internal static ImmutableArray<(string Source, string Target)> Write(LabPaths paths, LabState state, string host)
    {
        var folder = Path.Combine(paths.HostFolder(host), "etc");
        Directory.CreateDirectory(folder);
        Directory.CreateDirectory(paths.Data(host));
        var binds = ImmutableArray.CreateBuilder<(string, string)>();
        Add("hosts", Hosts(state));
        Add("hostname", host + "\n");
        // Often a link into /run, which every host has for itself.
        if (File.Exists("/etc/resolv.conf"))
            Add("resolv.conf", File.ReadAllText("/etc/resolv.conf"));
        // This machine's own daemon keeps its state there. In a host, the host's data folder covers it.
        if (Directory.Exists(DaemonOptions.DefaultDataRoot))
            binds.Add((paths.Data(host), DaemonOptions.DefaultDataRoot));
        return binds.ToImmutable();

        void Add(string name, string content)
        {
            var target = $"/etc/{name}";
            if (!File.Exists(target))
                return;
            var source = Path.Combine(folder, name);
            File.WriteAllText(source, content);
            binds.Add((source, new FileInfo(target).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? target));
        }
    }

    internal static string Hosts(LabState state)
    {
        var text = new StringBuilder("127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n");
        foreach (var host in state.Hosts)
            text.Append(host.Address).Append(' ').Append(host.Name).Append('\n');
        return text.Append(state.Gateway).Append(' ').Append(LabPaths.Switch).Append('\n').ToString();
    }
}
