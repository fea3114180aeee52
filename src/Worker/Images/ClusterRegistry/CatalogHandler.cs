using System.Globalization;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>Lists tags and repositories.</summary>
internal sealed class CatalogHandler(RegistryDependencies parts)
{
    private const int DefaultResults = 25;

    internal async Task TagsAsync(HttpContext http, string repository, RegistryCaller caller)
    {
        caller.Demand(RegistryAccess.Pull, repository);
        var page = await parts.Catalog.NamesAsync(Query(http) with { Repository = repository }, http.RequestAborted);
        if (!page.Found)
            throw RegistryFault.NotFound("NAME_UNKNOWN", $"there is no repository {repository}");
        Link(http, page.More, page.Names);
        await http.JsonAsync(new TagsReply(repository) { Tags = page.Names }, RegistryServerJson.TagsReply);
    }

    internal async Task CatalogAsync(HttpContext http, RegistryCaller caller)
    {
        var page = await parts.Catalog.NamesAsync(Query(http), http.RequestAborted);
        Link(http, page.More, page.Names);
        await http.JsonAsync(new CatalogReply { Repositories = Visible(page.Names, caller) }, RegistryServerJson.CatalogReply);
    }

    /// <summary>The search service of Docker's first registry, which <c>docker search HOST:PORT/WORD</c> uses.</summary>
    internal async Task SearchAsync(HttpContext http, RegistryCaller caller)
    {
        var limit = int.TryParse(http.Request.Query["n"], NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n > 0
            ? n
            : DefaultResults;
        var page = await parts.Catalog.NamesAsync(new() { Words = http.Request.Query["q"].ToString(), Limit = limit }, http.RequestAborted);
        var found = new ImageSearchResponse
        {
            Results = [.. Visible(page.Names, caller).Select(name => new ImageSearchResult { Name = name })],
        };
        await http.JsonAsync(found, ModelJson.Type<ImageSearchResponse>());
    }

    private static IReadOnlyList<string> Visible(IReadOnlyList<string> names, RegistryCaller caller) =>
        [.. names.Where(n => caller.May(RegistryAccess.Pull, n))];

    /// <exception cref="RegistryFault">The page's length is not a number.</exception>
    private static Shared.Protocol.NameQuery Query(HttpContext http)
    {
        var text = http.Request.Query["n"].ToString();
        var limit = 0;
        if (text.Length > 0 && !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out limit))
            throw RegistryFault.Invalid("PAGINATION_NUMBER_INVALID", $"n must be a whole number, not '{text}'");
        return new() { After = http.Request.Query["last"].ToString(), Limit = limit };
    }

    private static void Link(HttpContext http, bool more, IReadOnlyList<string> names)
    {
        if (more)
            http.Response.Headers.Link = string.Create(CultureInfo.InvariantCulture,
                $"<{http.Request.Path}?n={names.Count}&last={Uri.EscapeDataString(names[^1])}>; rel=\"next\"");
    }
}
