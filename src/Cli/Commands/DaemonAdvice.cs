using System.Globalization;
using System.Net.Sockets;
using Orchestrator.Cli.Client;
using Orchestrator.Linux;

namespace Orchestrator.Cli.Commands;

/// <summary>Fits the remedy for a daemon that cannot be reached to this host: its service manager, and the group of its socket.</summary>
internal static class DaemonAdvice
{
    private static readonly string[] UnitFolders = ["etc/systemd/system", "lib/systemd/system", "usr/lib/systemd/system"];

    /// <param name="root">The host's root folder.</param>
    internal static string Describe(EngineUnreachableException error, EngineAddress address, string root = "/") =>
        error.InnerException switch
        {
            SocketException { SocketErrorCode: SocketError.AccessDenied } when GroupOf(address.Path, root) is { } group =>
                error.Message.Replace("Run as root, or join the socket's group.", AccessRemedy(group), StringComparison.Ordinal),
            SocketException when address.Path == EngineAddress.DefaultPath && HasUnit(root) =>
                error.Message.Replace("sudo orch daemon", "sudo systemctl start orch", StringComparison.Ordinal),
            _ => error.Message,
        };

    private static string AccessRemedy(string group) => group == "root"
        ? "Only root may use it. Run as root, or give the daemon a group with --group."
        : $"Run as root, or join the socket's group \"{group}\" and log in again: sudo usermod -aG {group} $USER";

    /// <summary>sd_booted(3) tests for the same folder.</summary>
    private static bool HasUnit(string root) => Directory.Exists(Path.Combine(root, "run/systemd/system"))
        && UnitFolders.Any(folder => File.Exists(Path.Combine(root, folder, "orch.service")));

    /// <summary>The group's name, or its id if /etc/group lacks it. Null if the user may not even see the socket.</summary>
    private static string? GroupOf(string socket, string root)
    {
        if (!File.Exists(socket)
            || FileOps.Status(File.ResolveLinkTarget(socket, returnFinalTarget: true)?.FullName ?? socket) is not { } file)
            return null;
        var (id, groups) = (file.Gid.ToString(CultureInfo.InvariantCulture), Path.Combine(root, "etc/group"));
        return (File.Exists(groups) ? File.ReadLines(groups) : []).Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 2 && fields[2] == id)?[0] ?? id;
    }
}
