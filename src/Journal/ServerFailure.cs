using MySqlConnector;
using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Journal;

/// <summary>Turns a failure into the error that the manager gets: whether it is temporary, and the server's own message.</summary>
internal static class ServerFailure
{
    internal static RpcException ToRpcException(Exception failure)
    {
        var error = Chain(failure).OfType<MySqlException>().FirstOrDefault();
        return failure switch
        {
            _ when error is not null =>
                new(IsTemporary(error) ? RpcStatus.Aborted : RpcStatus.FailedPrecondition, Describe(error), failure),
            TimeoutException or IOException or OperationCanceledException => new(RpcStatus.Aborted, failure.Message, failure),
            JournalException or FormatException => new(RpcStatus.FailedPrecondition, failure.Message, failure),
            // A failure of the package itself says nothing about the rows: the manager tries again until its timeout.
            _ => new(RpcStatus.Aborted, Chain(failure).Last().Message, failure),
        };
    }

    internal static bool IsDuplicate(Exception failure) =>
        Chain(failure).OfType<MySqlException>().Any(e => e.ErrorCode == MySqlErrorCode.DuplicateKeyEntry);

    /// <summary>Every failure is temporary, except those that need a change of the address, the user's rights or the server.</summary>
    private static bool IsTemporary(MySqlException e) => e.ErrorCode is not (
        MySqlErrorCode.AccessDenied or MySqlErrorCode.DatabaseAccessDenied or MySqlErrorCode.TableAccessDenied
            or MySqlErrorCode.ColumnAccessDenied
        or MySqlErrorCode.UnknownDatabase or MySqlErrorCode.NoSuchTable or MySqlErrorCode.BadFieldError or MySqlErrorCode.ParseError
        or MySqlErrorCode.PacketTooLarge or MySqlErrorCode.DataTooLong or MySqlErrorCode.DuplicateKeyEntry);

    private static string Describe(MySqlException e) => e.ErrorCode switch
    {
        MySqlErrorCode.PacketTooLarge => $"{e.Message.TrimEnd('.')}: set max_allowed_packet to 16M at least on the server",
        _ => e.InnerException is { } inner && !e.Message.Contains(inner.Message, StringComparison.Ordinal)
            ? $"{e.Message.TrimEnd('.')}: {inner.Message}"
            : e.Message,
    };

    private static IEnumerable<Exception> Chain(Exception failure)
    {
        for (var e = failure; e is not null; e = e.InnerException)
            yield return e;
    }
}
