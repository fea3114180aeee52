using System.Net;
using System.Net.Sockets;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>The bound ports in the calling thread's network namespace, as reported by sock_diag(7).</summary>
internal sealed class SocketTable
{
    private readonly IReadOnlyList<BoundSocket> sockets;

    internal SocketTable(IReadOnlyList<BoundSocket> sockets) => this.sockets = sockets;

    internal static SocketTable Read()
    {
        using var diagnostics = NetlinkSocket.Open(NetlinkFamily.SocketDiagnostics);
        return new SocketTable(SocketDiagnostics.ReadBound(diagnostics));
    }

    /// <summary>An error message that names the process that uses the port; null if the port is free.</summary>
    internal string? DescribeHolder(PortProtocol protocol, IPAddress? hostIp, int port)
    {
        if (Find(protocol, hostIp, port) is not { } found)
            return null;
        var name = new HostPort(protocol, port);
        return FindProcess(found.Inode) is var (process, pid)
            ? $"port {name} is already in use by {process} (pid {pid})"
            : $"port {name} is already in use by another process";
    }

    /// <summary>The socket that has the port. Much cheaper than <see cref="DescribeHolder"/>, which searches all processes.</summary>
    internal BoundSocket? Find(PortProtocol protocol, IPAddress? hostIp, int port) =>
        sockets.FirstOrDefault(socket => socket.Protocol == (byte)protocol && socket.Port == port && Meets(socket.Address, hostIp));

    private static bool Meets(IPAddress bound, IPAddress? wanted)
    {
        var address = bound.IsIPv4MappedToIPv6 ? bound.MapToIPv4() : bound;
        return wanted is null || address.Equals(IPAddress.IPv6Any) || address.Equals(wanted)
            || (address.Equals(IPAddress.Any) && wanted.AddressFamily == AddressFamily.InterNetwork);
    }

    /// <summary>Of a parent and its children that share the socket, it finds the parent, whose pid need not be the lowest.</summary>
    private static (string Process, int Pid)? FindProcess(uint inode)
    {
        var link = $"socket:[{inode}]";
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory), out var pid))
                continue;
            try
            {
                if (HasFile(directory, link) && !ParentHasFile(directory, link))
                    return (File.ReadAllText(directory + "/comm").Trim(), pid);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The process has ended, or this daemon may not read it.
            }
        }

        return null;
    }

    private static bool HasFile(string process, string link) =>
        Directory.EnumerateFiles(process + "/fd").Any(fd => new FileInfo(fd).LinkTarget == link);

    private static bool ParentHasFile(string process, string link)
    {
        const string Field = "PPid:";
        var parent = File.ReadLines(process + "/status").FirstOrDefault(line => line.StartsWith(Field, StringComparison.Ordinal));
        try
        {
            return parent is not null && HasFile($"/proc/{parent[Field.Length..].Trim()}", link);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // the parent has ended, is in another pid namespace, or may not be read
        }
    }
}
