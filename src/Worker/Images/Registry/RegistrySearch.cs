using System.Globalization;
using System.Net;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>The search service of registries (<c>/v1/search</c>), which Docker Hub and few others have.</summary>
internal static class RegistrySearch
{
    internal const int DefaultLimit = 25;
    internal const int MaxResults = 100;

    private const string Hub = "docker.io";

    /// <summary>The Hub's search service is on another host than its images.</summary>
    private const string HubService = "https://index.docker.io/v1/search";

    /// <summary>A first word with a dot or a colon, and <c>localhost</c>, name a registry.</summary>
    internal static (string Domain, string Words) Split(string term)
    {
        var slash = term.IndexOf('/');
        return slash > 0 && (term[..slash] == "localhost" || term.AsSpan(0, slash).ContainsAny('.', ':'))
            ? (term[..slash], term[(slash + 1)..])
            : (Hub, term);
    }

    /// <exception cref="ImageException">The registry has no search service, or it refuses the search.</exception>
    internal static async Task<IReadOnlyList<ImageSearchResult>> RunAsync(
        RegistrySession session, string domain, string words, int limit, CancellationToken stop)
    {
        var query = string.Create(CultureInfo.InvariantCulture, $"?q={Uri.EscapeDataString(words)}&n={limit}");
        using var response = await session.SendAsync(HttpMethod.Get, (domain == Hub ? HubService : "v1/search") + query, null, stop);
        if (response.StatusCode == HttpStatusCode.NotFound)
            throw NoService(domain);
        await session.CheckAsync(response, $"search in {domain}", stop);
        try
        {
            return ModelJson.Read<ImageSearchResponse>(await session.BytesAsync(response, $"the answer of {domain}", stop)).Results;
        }
        catch (JsonException)
        {
            throw NoService(domain); // such registries respond with a web page
        }
    }

    private static ImageException NoService(string domain) =>
        new(ImageFault.NotFound,
            $"registry {domain} has no search service, as most registries: look for images on its web page, or ask its administrator");
}
