using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Checks the services' routes against the rest of the file.</summary>
internal static class RouteFileChecks
{
    internal static void Check(ComposeFile file, ProblemList problems)
    {
        var secrets = file.Secrets.Select(secret => secret.Key).ToHashSet(StringComparer.Ordinal);
        var configs = file.Configs.Select(config => config.Key).ToHashSet(StringComparer.Ordinal);
        var claims = new Dictionary<RouteClaim, (string Service, SourceLocation At)>();
        foreach (var service in file.Services)
        {
            var subject = $"services.{service.Name}.{ComposeNames.Extension}.{RouteParser.Key}";
            foreach (var route in service.Routes)
            {
                // The value is not repeated: it may be a password itself.
                foreach (var (option, secret) in RouteText.Secrets(route.Route).Where(use => !secrets.Contains(use.Value)))
                {
                    if (route.LocationOf(option) is var at && !problems.Has(at))
                    {
                        problems.Add(
                            at, $"{subject}.{option} must be an entry in the top-level 'secrets'{problems.Suggest(secret, secrets)}");
                    }
                }

                if (route.Route.ErrorPage is { } page && !configs.Contains(page) && !problems.Has(route.LocationOf("error_page")))
                {
                    problems.Add(
                        route.LocationOf("error_page"),
                        $"{subject}.error_page must be an entry in the top-level 'configs'{problems.Suggest(page, configs)}");
                }

                var claim = RouteClaim.From(route.Route);
                if (claim.Host.Length > 0 && !claims.TryAdd(claim, (service.Name, route.At)))
                    problems.Add(route.At, $"{subject}: route {claim} is already in use by services.{claims[claim].Service} at {claims[claim].At}");
            }

            if (service.Labels.Keys.FirstOrDefault(RouteLabels.IsLabel) is { } label)
            {
                problems.Warn(
                    $"{service.At}: {label} has no effect as a container label: move it to services.{service.Name}.deploy.labels");
            }
        }
    }
}
