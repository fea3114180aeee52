using System.Net.Sockets;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Retries a request while the journal's server cannot be reached, for at most <see cref="JournalOptions.ServerPatience"/>. Nothing is
/// acknowledged during that time.
/// </summary>
/// <param name="name">The server, without its password.</param>
/// <param name="isTemporary">
/// Whether the same request can succeed later: the connection broke, or the server is stopping, starting or out of space.
/// </param>
/// <param name="disconnect">Closes the connection that failed.</param>
internal sealed class ServerWait(JournalOptions options, string name, Func<Exception, bool> isTemporary, Action disconnect) : IDisposable
{
    private static readonly TimeSpan OpeningPatience = TimeSpan.FromSeconds(5);

    private readonly ManualResetEventSlim giveUp = new();

    /// <summary>As <see cref="Persist{T}(Func{T})"/>, but waits only briefly: somebody waits for the start.</summary>
    internal T Open<T>(Func<T> work) => Persist(work, options.ServerPatience < OpeningPatience ? options.ServerPatience : OpeningPatience);

    /// <summary>
    /// Also waits while another session holds the journal: it may be this daemon's old one, whose end the server has not noticed.
    /// </summary>
    /// <param name="work">Connects first when there is no connection.</param>
    /// <exception cref="JournalAwayException">The time is over.</exception>
    internal T Persist<T>(Func<T> work) => Persist(work, options.ServerPatience);

    private T Persist<T>(Func<T> work, TimeSpan patience)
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
                    options.Log.ServerLost(name, e.Message, patience);
                }

                var away = options.Time.GetElapsedTime(lost);
                if (e is JournalInUseException && away >= patience)
                    throw;
                if (away >= patience || giveUp.Wait(pause))
                    throw new JournalAwayException(
                        $"the journal {name} could not be reached or took no writes ({e.Message.TrimEnd('.')}): check its database server", e);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, TimeSpan.TicksPerSecond));
            }
        }
    }

    /// <summary>Ends a wait; called from another thread.</summary>
    internal void GiveUp() => giveUp.Set();

    public void Dispose() => giveUp.Dispose();
}
