using System.Net.Sockets;

namespace Orchestrator.Manager.Raft.Storage;

/// <summary>
/// Retries a request while the journal's server cannot be reached, for at most <see cref="JournalOptions.ServerTimeout"/>. Nothing is
/// acknowledged during that time.
/// </summary>
/// <param name="name">The server, without its password.</param>
/// <param name="isTemporary">
/// Whether the same request can succeed later: the connection broke, or the server is stopping, starting or out of space.
/// </param>
/// <param name="disconnect">Closes the connection that failed.</param>
internal sealed class ServerRetry(JournalOptions options, string name, Func<Exception, bool> isTemporary, Action disconnect) : IDisposable
{
    private static readonly TimeSpan OpeningTimeout = TimeSpan.FromSeconds(5);

    private readonly ManualResetEventSlim giveUp = new();

    /// <summary>As <see cref="Persist{T}(Func{T})"/>, but waits only briefly: somebody waits for the start.</summary>
    internal T Open<T>(Func<T> work) => Persist(work, options.ServerTimeout < OpeningTimeout ? options.ServerTimeout : OpeningTimeout);

    /// <summary>
    /// Also waits while another session holds the journal: it may be this daemon's old one, whose end the server has not noticed.
    /// </summary>
    /// <param name="work">Connects first when there is no connection.</param>
    /// <exception cref="JournalUnavailableException">The time is over.</exception>
    internal T Persist<T>(Func<T> work) => Persist(work, options.ServerTimeout);

    private T Persist<T>(Func<T> work, TimeSpan timeout)
    {
        var lost = 0L;
        var pause = TimeSpan.FromMilliseconds(50);
        while (true)
        {
            try
            {
                var result = work();
                options.Outage.End();
                if (lost != 0)
                    options.Log.ServerBack(name, options.Time.GetElapsedTime(lost));
                return result;
            }
            catch (Exception e) when (e is SocketException or IOException or TimeoutException or JournalInUseException || isTemporary(e))
            {
                disconnect();
                if (lost != 0) // one broken connection is no outage
                    options.Outage.Begin($"the journal {name} accepts no writes ({e.Message.TrimEnd('.')}): check its database server");
                if (lost == 0)
                {
                    lost = options.Time.GetTimestamp();
                    options.Log.ServerLost(name, e.Message, timeout);
                }

                var away = options.Time.GetElapsedTime(lost);
                if (e is JournalInUseException && away >= timeout)
                    throw;
                if (away >= timeout || giveUp.Wait(pause))
                    throw new JournalUnavailableException(
                        $"the journal {name} could not be reached or took no writes ({e.Message.TrimEnd('.')}): check its database server", e);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, TimeSpan.TicksPerSecond));
            }
        }
    }

    /// <summary>Ends a wait; called from another thread.</summary>
    internal void GiveUp() => giveUp.Set();

    public void Dispose() => giveUp.Dispose();
}
