using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>Collects the problems of a request that names several objects, so that its response lists them all.</summary>
internal sealed class LookupProblems
{
    private readonly List<Problem> problems = [];
    private int status = 404;

    /// <summary>Null if the lookup has failed.</summary>
    internal T? Find<T>(string where, Func<T> lookup) where T : class
    {
        try
        {
            return lookup();
        }
        catch (ApiException failure)
        {
            problems.Add(new(where, failure.Message));
            status = Math.Min(status, failure.Status);
            return null;
        }
    }

    internal void Add(string where, string message)
    {
        problems.Add(new(where, message));
        status = 400;
    }

    internal void ThrowIfAny()
    {
        if (problems.Count > 0)
            throw new ApiException(status, string.Join("; ", problems), problems);
    }
}
