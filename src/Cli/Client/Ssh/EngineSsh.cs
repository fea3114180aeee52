using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Client.Ssh;

/// <summary>
/// Connects to a daemon through ssh. All connections share one login, and a new login follows one that has ended. With a context, it goes
/// on to the cluster's other managers, and keeps the context's list of them fresh.
/// </summary>
/// <param name="context">Null: only the server at <paramref name="host"/> is meant.</param>
internal sealed class EngineSsh(SshAddress host, SavedContext? context, SshProgram program) : IDisposable
{
    private readonly Lock guard = new();
    private DaemonLogin? shared;

    /// <summary>The server that does not multiplex, so that each connection to it is a login.</summary>
    private SshAddress? unshared;

    /// <summary>The only connection of a login to such a server, from <see cref="Open"/> until the next <see cref="Dial"/>.</summary>
    private DaemonConnection? unused;

    static EngineSsh() => DaemonLogin.UseFixedWindows();

    /// <summary>The server of the last login.</summary>
    internal SshAddress Current => shared?.Address ?? unshared ?? host;

    /// <summary>A login is open, and further connections share it.</summary>
    internal bool IsMultiplexed => shared is { HasEnded: false };

    /// <summary>Logs in ahead of the next connection, and returns <see cref="IsMultiplexed"/>.</summary>
    /// <exception cref="EngineUnreachableException">No login leads to a daemon.</exception>
    internal bool Open(CancellationToken stop)
    {
        lock (guard)
        {
            if (unshared is not null || IsMultiplexed)
                return IsMultiplexed;
            var login = LogIn(stop);
            if (login.Listing is null)
            {
                unused = Use(login);
                return false;
            }

            shared?.Dispose();
            shared = login;
            return true;
        }
    }

    /// <exception cref="EngineUnreachableException">No login leads to a daemon.</exception>
    internal DaemonConnection Dial(CancellationToken stop)
    {
        if (Interlocked.Exchange(ref unused, null) is { } connection)
            return connection;
        if (unshared is { } address)
            return Use(DaemonLogin.Open(program, address, node: null, stop));
        lock (guard)
            return shared is { HasEnded: false } ? shared.Connect() : Use(LogIn(stop));
    }

    public void Dispose()
    {
        unused?.Dispose();
        shared?.Dispose();
    }

    private DaemonConnection Use(DaemonLogin login)
    {
        lock (guard)
        {
            unshared = login.Listing is null ? login.Address : null;
            if (login.Listing is not null && shared is { HasEnded: false })
            {
                login.Dispose(); // another call has found the upgraded daemon first
                return shared.Connect();
            }

            shared?.Dispose();
            shared = login.Listing is null ? null : login;
            return login.Connect();
        }
    }

    /// <summary>If no manager responds, the context's own server is used, so that its daemon says what is wrong.</summary>
    private DaemonLogin LogIn(CancellationToken stop)
    {
        var plan = new ManagerLoginPlan(host, context?.Cluster);
        var candidates = plan.Candidates;
        List<string> failures = [];
        DaemonLogin? own = null;
        foreach (var candidate in candidates)
        {
            var login = TryLogIn(candidate with
            {
                Options = candidate == candidates[^1] ? host.Options : [.. host.Options, SshAddress.ShortTimeout],
            });
            if (login is not null && plan.Accepts(candidate, login.Listing))
            {
                own?.Dispose();
                Record(plan, login, hasHostFailed: candidates.TakeWhile(other => other != candidate).Contains(host));
                return login;
            }

            if (candidate == host)
                own = login;
            else
                login?.Dispose();
        }

        return own ?? throw new EngineUnreachableException(string.Join('\n', failures) + (context is { Cluster: not null }
            ? $"\nNo manager of the context {context.Name} responds. If one has a new address: orch context update "
                + $"{ShellQuoting.Quote(context.Name)} --docker host=ssh://USER@HOST"
            : ""));

        DaemonLogin? TryLogIn(SshAddress candidate)
        {
            try
            {
                return DaemonLogin.Open(program, candidate, context?.Cluster?.NodeId, stop);
            }
            catch (EngineUnreachableException failure)
            {
                failures.Add(failure.Message);
                return null;
            }
        }
    }

    private void Record(ManagerLoginPlan plan, DaemonLogin login, bool hasHostFailed)
    {
        if (context is null)
            return;
        var (url, cluster) = plan.Refresh(login.Address, login.Listing, hasHostFailed);
        if (url != host.Url)
            program.Warn($"The context {context.Name} now points to {url}, because {host.Name} has left the cluster.");
        else if (login.Address.Url != host.Url)
            program.Warn($"WARNING: {host.Name} is not available as a manager, so this command uses {login.Address.Name}");
        try
        {
            context.Update(url, cluster);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            program.Warn($"WARNING: the context {context.Name} cannot save the list of its managers: {failure.Message}");
        }
    }
}
