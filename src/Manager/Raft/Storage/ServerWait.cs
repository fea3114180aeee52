using System.Net.Sockets;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Repeats a request while the journal's server cannot be reached, for at most <see cref="JournalOptions.ServerPatience"/>. Nothing is
/// acknowledged during that time.
/// </summary>
/// <param name="name">The server, without its password.</param>
/// <param name="isTemporary">Whether the same request can succeed later: the connection broke, or the server is stopping, starting or out
/// of space.</param>
/// <param name="disconnect">Closes the connection that failed.</param>
internal sealed class ServerWait(JournalOptions options, string name, Func<Exception, bool> isTemporary, Action disconnect) : IDisposable
{
    private readonly ManualResetEventSlim giveUp = new();

    /// <param name="work">Connects first when there is no connection.</param>
    /// <param name="whenInUse">How long to wait while another session holds the journal: it may be this daemon's old one, whose end the
    /// server has not noticed.</param>
    internal T Persist<T>(Func<T> work, TimeSpan whenInUse)
    {
        var lost = 0L;
        var pause = TimeSpan.FromMilliseconds(50);
        while (true)
        {
            try
            {
                var result = work();
                options.Outage.Reason = null;
                if (lost != 0)
                    options.Log.ServerBack(name, options.Time.GetElapsedTime(lost));
                return result;
            }
            catch (Exception e) when (e is SocketException or IOException or TimeoutException or JournalInUseException || isTemporary(e))
            {
                disconnect();
                if (lost != 0) // one broken connection is no outage
                    options.Outage.Reason = $"the journal {name} takes no writes ({e.Message.TrimEnd('.')}): check its database server";
                if (lost == 0)
                {
                    lost = options.Time.GetTimestamp();
                    options.Log.ServerLost(name, e.Message, options.ServerPatience);
                }

                var away = options.Time.GetElapsedTime(lost);
                if (e is JournalInUseException && away >= whenInUse)
                    throw;
                if (away >= options.ServerPatience || giveUp.Wait(pause))
                    throw new JournalException(
                        $"the journal {name} could not be reached for {away.TotalSeconds:F0} s ({e.Message.TrimEnd('.')}). Changes made during this time were not acknowledged. Start this manager again when the server is back", e);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, TimeSpan.TicksPerSecond));
            }
        }
    }

    /// <summary>Ends a wait; called from another thread.</summary>
    internal void GiveUp() => giveUp.Set();

    public void Dispose() => giveUp.Dispose();
}

/// <summary>
/// Another session holds the journal: another daemon's, or this daemon's old one, whose end the server has not noticed yet.
/// </summary>
internal sealed class JournalInUseException(string message, Exception? inner = null) : JournalException(message, inner);
