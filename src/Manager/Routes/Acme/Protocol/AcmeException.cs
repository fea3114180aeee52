using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>The class of a failed step, which decides what is tried next and when.</summary>
internal enum AcmeFault
{
    /// <summary>The authority is away, or its response is not ACME. All names wait.</summary>
    Unavailable,

    /// <summary>The authority has refused the request, or could not validate the name. The order is lost.</summary>
    Refused,

    /// <summary>A rate limit is reached. The order can go on later.</summary>
    RateLimited,

    /// <summary>The cluster could not do its own part, such as the hook's. The order can go on later.</summary>
    Local,
}

/// <summary>A step toward a certificate has failed. The message is one bounded line for the operator.</summary>
internal sealed class AcmeException(AcmeFault fault, string message, Exception? inner = null) : Exception(Bound(message), inner)
{
    internal const int MaxMessageLength = 600;

    internal AcmeFault Fault { get; } = fault;

    /// <summary>The problem's type without ACME's prefix, such as <c>badNonce</c> (RFC 8555, section 6.7).</summary>
    internal string? ProblemType { get; init; }

    /// <summary>The HTTP status of the authority's response; zero if there was none.</summary>
    internal int Status { get; init; }

    internal TimeSpan? RetryAfter { get; init; }

    /// <summary>The authority has lost the account, and its orders with it.</summary>
    internal bool IsAccountUnknown => ProblemType == "accountDoesNotExist";

    private static string Bound(string message)
    {
        var line = ControlCharacters.Escape(message);
        return line.Length <= MaxMessageLength ? line
            : line[..(MaxMessageLength - (char.IsLowSurrogate(line[MaxMessageLength]) ? 1 : 0))] + "…";
    }
}
