using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Daemon;

/// <summary>
/// A unix socket of the Engine API. Its file exists for as long as the daemon can start containers, because they may mount it. Clients
/// that connect while the daemon starts wait in the backlog.
/// </summary>
internal sealed class ApiSocket : IDisposable
{
    private readonly string path;
    private readonly FileStatus? file;

    private ApiSocket(string path, SafeFileHandle listener) => (this.path, file, Listener) = (path, FileOps.Status(path), listener);

    internal SafeFileHandle Listener { get; }

    /// <param name="group">See <see cref="Share"/>.</param>
    /// <exception cref="DaemonException">The path is in use, or there is no such group.</exception>
    internal static ApiSocket Open(string path, string? group)
    {
        Clear(path);
        var socket = new ApiSocket(path, UnixListener.Bind(path));
        try
        {
            Share(path, group);
            UnixListener.Listen(socket.Listener);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Deletes the file, unless another program has put its own there, which can even get the inode of a closed one.</summary>
    public void Dispose()
    {
        if (FileOps.Status(path) is { Kind: FileKind.Socket } now && (now.Device, now.Inode) == (file?.Device, file?.Inode)
            && (!Listener.IsClosed || !UnixListener.IsListening(path)))
            File.Delete(path);
        Listener.Dispose();
    }

    /// <summary>Removes a socket that a former daemon has left.</summary>
    /// <exception cref="DaemonException">Another daemon answers on the socket, or the file is not a socket.</exception>
    internal static void Clear(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (FileOps.Status(path) is not { } status)
            return;
        if (UnixListener.IsListening(path))
            throw new DaemonException($"another daemon answers on {path}; stop it, or start this one with another --host");
        if (status.Kind != FileKind.Socket)
        {
            throw new DaemonException(
                $"{path} exists but cannot be used as the daemon's socket: it is not a socket; remove it, or choose another --host");
        }

        File.Delete(path);
    }

    /// <summary>Lets root and a group use the socket.</summary>
    /// <param name="named">The group's name or id; null: <c>docker</c> and <c>orch</c>, as far as they exist.</param>
    /// <exception cref="DaemonException">There is no such group.</exception>
    private static void Share(string path, string? named = null, string groupFile = "/etc/group")
    {
        var groups = File.Exists(groupFile) ? File.ReadAllText(groupFile) : "";
        var id = named is null
            ? GroupId(groups, "docker") ?? GroupId(groups, "orch")
            : GroupId(groups, named) ?? throw new DaemonException(
                $"there is no group '{named}' for the socket {path}: create it, or choose another --group");
        if (id is { } group)
            FileOwner.SetGroup(path, group);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite);

        // Setup has put its users into the group orch, and Docker's package may be installed later.
        if (named is null && GroupId(groups, "orch") is { } own && own != id)
            SocketAcl.AddGroup(path, own);
    }

    /// <summary>The id of a group; null if it does not exist. A number is an id already.</summary>
    /// <param name="groups">The text of /etc/group, see group(5).</param>
    internal static uint? GroupId(string groups, string name)
    {
        if (uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
            return id;
        foreach (var line in groups.Split('\n'))
        {
            if (line.Split(':') is [var group, _, var number, ..] && group == name
                && uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out id))
                return id;
        }

        return null;
    }
}
