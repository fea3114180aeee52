using System.Net.Sockets;
using Orchestrator.Cli.Local;

namespace Orchestrator.Cli.Client;

/// <summary>The error for a daemon that cannot be reached. Its remedy fits this host's service manager and the socket's group.</summary>
internal static class DaemonAdvice
{
    private static readonly string[] UnitFolders = ["etc/systemd/system", "lib/systemd/system", "usr/lib/systemd/system"];

    /// <param name="root">The host's root folder.</param>
    internal static string Describe(EngineAddress address, SocketException error, string root = "/")
    {
        if (address is { Tcp: { } manager, Token: not null })
        {
            var others = address.Fallbacks.Count > 0 ? " or at the token's other addresses" : "";
            return $"Cannot connect to a manager at {address.Url}{others}: {error.Message}. Managers open port {manager.Port} while the "
                + $"cluster has a user; your firewall must allow that port. If the managers have new addresses, set "
                + $"ORCH_HOST=tcp://HOST:{manager.Port}";
        }

        if (address.Tcp is { } tcp)
        {
            return $"Cannot connect to the orch daemon at {address.Url} (set by {address.ChosenBy}): {error.Message}. "
                + $"Start a daemon on that host: orch daemon -H tcp://ADDRESS:{tcp.Port} --tlsverify …";
        }

        if (address is { IsForClientProgram: true, ChosenBy: "default" } && !File.Exists(address.Path))
        {
            return "No cluster is selected. Create one with \"orch setup root@HOST\", choose one with \"orch context use NAME\", "
                + $"or set ORCH_HOST=ssh://USER@HOST or {EngineAddress.TokenVariable}";
        }

        var why = address.ChosenBy == "default"
            ? "the default socket; choose another with ORCH_HOST or -H"
            : $"socket set by {address.ChosenBy}";
        if (error.SocketErrorCode == SocketError.AccessDenied)
            return $"Permission denied at {address.Url} ({why}). {AccessRemedy(GroupOf(address.Path, root))}";
        var start = address.Path == EngineAddress.DefaultPath && HasUnit(root) ? "sudo systemctl start orch" : "sudo orch daemon";
        return $"Cannot connect to the orch daemon at {address.Url}. Start one: {start} ({why})";
    }

    private static string AccessRemedy(string? group) => group switch
    {
        null => "Run as root, or join the socket's group.",
        "root" => "Only root may use it. Run as root, or give the daemon a group with --group.",
        _ => $"Run as root, or join the socket's group \"{group}\" and log in again: sudo usermod -aG {group} $USER",
    };

    /// <summary>sd_booted(3) tests for the same folder.</summary>
    private static bool HasUnit(string root) => Directory.Exists(Path.Combine(root, "run/systemd/system"))
        && UnitFolders.Any(folder => File.Exists(Path.Combine(root, folder, "orch.service")));

    /// <summary>The group's name, or its id if /etc/group lacks it. Null if the user may not even see the socket.</summary>
    private static string? GroupOf(string socket, string root)
    {
        if (LocalProgram.Ask("stat", ["-L", "-c", "%g", "--", socket])?.Trim() is not { } id)
            return null;
        var groups = Path.Combine(root, "etc/group");
        return (File.Exists(groups) ? File.ReadLines(groups) : []).Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 2 && fields[2] == id)?[0] ?? id;
    }
}
