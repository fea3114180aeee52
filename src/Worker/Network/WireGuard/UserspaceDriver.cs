using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Netlink;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Network.WireGuard;

/// <summary>
/// wireguard-go, one process for each link. The process has a cgroup of its own and outlives the daemon. The next daemon needs only its
/// control socket, and its link disappears when it ends.
/// </summary>
/// <param name="folder">Holds the processes' logs.</param>
/// <param name="group">The cgroup above those of the processes.</param>
internal sealed class UserspaceDriver(string folder, string group) : IWireGuardDriver, IDisposable
{
    private const string Program = WireGuardProgram.Name;

    /// <summary>The kind of its links.</summary>
    internal const string Kind = "tun";

    /// <summary>For its start, and for a call.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The processes that this daemon has started, and so has to collect.</summary>
    private readonly Dictionary<string, SafeFileHandle> children = new(StringComparer.Ordinal);

    public string Name => Program;

    /// <summary>The process inherits the network namespace of the calling thread. The link exists once <see cref="HasStarted"/>.</summary>
    public bool TryCreate(string link)
    {
        if (WireGuardProgram.Find() is not { } program)
            return false;
        Remove(link);
        try
        {
            children[link] = new DetachedProgram([program, "--foreground", link], ["LOG_LEVEL=error"], $"{group}/{link}", LogPath(link))
            {
                HasCpuGroup = false,
            }.Start().PidFd;
        }
        catch (Exception failure) when (failure is LaunchFailedException or RuntimeException)
        {
            throw new IOException($"{program} cannot be started: {failure.Message}", failure);
        }

        return true;
    }

    /// <summary>Whether the process has opened its control socket.</summary>
    /// <exception cref="IOException">It has ended.</exception>
    internal bool HasStarted(string link)
    {
        if (!children.TryGetValue(link, out var child))
            throw new IOException($"{Program} was stopped at its start");
        return PidFd.WaitForExit(child, TimeSpan.Zero)
            ? throw new IOException($"{Program} exited at startup: {Reason(link)}")
            : File.Exists(SocketPath(link));
    }

    /// <summary>For any thread but the network's, because a process that hangs blocks it until the timeout.</summary>
    internal static bool Responds(string link)
    {
        try
        {
            Call(link, ControlProtocol.Set(new([], [])));
            return true;
        }
        catch (IOException)
        {
            return false; // the failure of its successor is reported
        }
    }

    public WireGuardDevice Read(string link) => Call(link, ControlProtocol.Get);

    public void Change(string link, WireGuardChange change) => Call(link, ControlProtocol.Set(change));

    public void Remove(string link)
    {
        GroupAt($"{group}/{link}").Remove();
        if (children.Remove(link, out var child))
        {
            using (child)
                PidFd.Wait(child);
        }

        foreach (var file in ((string[])[SocketPath(link), LogPath(link)]).Where(File.Exists))
            File.Delete(file);
    }

    /// <summary>Ends all processes, also those whose links are gone.</summary>
    internal void RemoveAll()
    {
        children.Keys.ToList().ForEach(Remove);
        GroupAt(group).Remove();
    }

    public void Dispose()
    {
        foreach (var child in children.Values)
            child.Dispose();
    }

    private static string SocketPath(string link) => $"/var/run/wireguard/{link}.sock";

    private static Cgroup GroupAt(string path) => Cgroup.Adopt(CgroupPlan.For(CgroupLayout.Discover(), path, new OciResources()));

    private static WireGuardDevice Call(string link, string request)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        {
            SendTimeout = (int)Timeout.TotalMilliseconds, ReceiveTimeout = (int)Timeout.TotalMilliseconds,
        };
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(SocketPath(link)));
        }
        catch (SocketException failure)
        {
            throw new IOException($"{Program} does not respond at {SocketPath(link)}: {failure.Message}", failure);
        }

        using var stream = new NetworkStream(socket);
        using var reader = new StreamReader(stream, Encoding.ASCII);
        stream.Write(Encoding.ASCII.GetBytes(request));
        return ControlProtocol.Parse(Lines(reader));

        static IEnumerable<string> Lines(StreamReader from)
        {
            while (from.ReadLine() is { Length: > 0 } line)
                yield return line;
        }
    }

    private string LogPath(string link) => Path.Combine(folder, link + ".log");

    /// <summary>The last line of the log without its time, so that a condition with it does not change at each attempt.</summary>
    private string Reason(string link) => File.ReadLines(LogPath(link)).LastOrDefault() is not { } line ? "it gave no reason"
        : line.Split(' ', 5) is ["ERROR:", _, _, _, var reason] ? reason : line;
}
