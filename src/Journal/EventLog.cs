using System.Threading.Channels;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;

namespace Orchestrator.Journal;

/// <summary>Appends, reads and deletes events with Akka.Persistence.Sql. Their numbers are unique for each persistence id.</summary>
/// <remarks>
/// It uses the package's journal directly: a persistent actor would read everything again after each failure, and cannot tell which writes
/// succeeded.
/// </remarks>
internal sealed class EventLog : IAsyncDisposable
{
    // Longer than the package's own limits. Without a limit, a message that was lost when an actor restarted would never be answered.
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(60);

    private readonly TimeProvider time;
    private readonly ActorSystem system;
    private readonly IActorRef journal;

    internal EventLog(DataOptionsSetup database, TimeProvider time)
    {
        this.time = time;
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              log-dead-letters = off
              coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
              persistence.journal {
                plugin = "akka.persistence.journal.sql"
                sql {
                  connection-string = "see DataOptionsSetup"
                  provider-name = "see DataOptionsSetup"
                  auto-initialize = false
                  use-clone-connection = false
                  tag-write-mode = Csv
                  parallelism = 1
                  replay-batch-size = 32
                  default.journal { table-name = "{{MySqlServer.Table}}", use-writer-uuid-column = false }
                  replay-filter.mode = off
                  circuit-breaker { max-failures = 1000000, call-timeout = 50s, reset-timeout = 1s }
                }
              }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
        system = ActorSystem.Create("orch-journal", ActorSystemSetup.Create(database, BootstrapSetup.Create().WithConfig(config)));
        journal = Persistence.Instance.Apply(system).JournalFor("");
    }

    /// <summary>Returns when the event is durable.</summary>
    internal Task AppendAsync(string id, long number, byte[] payload) => AskAsync(
        replyTo => new WriteMessages([new AtomicWrite(new Persistent(payload, number, id, "", false, ActorRefs.NoSender, ""))], replyTo, 1),
        reply => reply switch
        {
            WriteMessageSuccess => true,
            WriteMessagesFailed failed => throw failed.Cause,
            WriteMessageFailure failed => throw failed.Cause,
            WriteMessageRejected rejected => throw rejected.Cause,
            _ => false,
        });

    /// <summary>Reads events from a number on, in order.</summary>
    internal async IAsyncEnumerable<(long Number, byte[] Payload)> ReadAsync(string id, long from, long to = long.MaxValue)
    {
        var read = Channel.CreateUnbounded<(long, byte[])>();
        var asked = AskAsync(
            replyTo => new ReplayMessages(from, to, long.MaxValue, id, replyTo),
            reply =>
            {
                if (reply is ReplayedMessage { Persistent: var one })
                    read.Writer.TryWrite((one.SequenceNr, (byte[])one.Payload));
                return reply switch
                {
                    RecoverySuccess => true,
                    ReplayMessagesFailure failed => throw failed.Cause,
                    _ => false,
                };
            });
        _ = asked.ContinueWith(done => read.Writer.Complete(done.Exception?.InnerException), TaskScheduler.Default);
        await foreach (var one in read.Reader.ReadAllAsync())
            yield return one;
    }

    /// <summary>
    /// Deletes events through a number. The package keeps the last of them, marked as deleted, to remember how far it went.
    /// </summary>
    internal Task DeleteThroughAsync(string id, long through) => AskAsync(
        replyTo => new DeleteMessagesTo(id, through, replyTo),
        reply => reply switch
        {
            DeleteMessagesSuccess => true,
            DeleteMessagesFailure failed => throw failed.Cause,
            _ => false,
        });

    public async ValueTask DisposeAsync() => await system.Terminate();

    /// <param name="question">Makes the message, given the actor that gets the replies.</param>
    /// <param name="isLast">Called with every reply. Returning true completes the call, and an exception makes it fail.</param>
    private async Task AskAsync(Func<IActorRef, object> question, Func<object, bool> isLast)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var replyTo = system.ActorOf(Props.CreateBy(new ActorProducer(() => new ReplyActor(isLast, done))));
        journal.Tell(question(replyTo), replyTo);
        try
        {
            await done.Task.WaitAsync(AskTimeout, time);
        }
        finally
        {
            system.Stop(replyTo);
        }
    }

    /// <summary>Temporary actor that receives the replies to one request.</summary>
    private sealed class ReplyActor(Func<object, bool> isLast, TaskCompletionSource done) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            try
            {
                if (isLast(message))
                    done.TrySetResult();
            }
            catch (Exception failure)
            {
                done.TrySetException(failure);
            }
        }
    }

    private sealed class ActorProducer(Func<ActorBase> make) : IIndirectActorProducer
    {
        public ActorBase Produce() => make();

        public Type ActorType => typeof(ReplyActor);

        public void Release(ActorBase actor)
        {
        }
    }
}
