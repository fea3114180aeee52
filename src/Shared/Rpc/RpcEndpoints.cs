using System.Collections.Frozen;
using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Orchestrator.Shared.Rpc;

/// <summary>A method on the server, with its handler.</summary>
internal sealed record RpcHandler(
    Method<object, object> Method, RpcAccess Access, int MaxMessageBytes, DuplexStreamingServerMethod<object, object> Run);

/// <summary>
/// The gRPC package's handlers without ASP.NET's routing, which the package expects. Its services are created once for all methods, and a
/// call's path alone selects the handler.
/// </summary>
internal sealed class RpcEndpoints
{
    private readonly FrozenDictionary<string, RequestDelegate> handlers;
    private readonly RequestDelegate unimplemented;
    private readonly ServiceProvidersFeature services;

    internal RpcEndpoints(IReadOnlyDictionary<string, RpcHandler> methods, RpcAccessInterceptor access, RpcStatusInterceptor status)
    {
        var collection = new ServiceCollection();
        collection.AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance) // the interceptor logs what a handler throws
            .AddSingleton(access)
            .AddSingleton(status)
            .PostConfigure<GrpcServiceOptions>(
                options => options.CompressionProviders.Clear()) // a few compressed bytes may unpack to more than the limit
            .AddSingleton<IServiceMethodProvider<RpcEndpoints>>(
                s => new Provider(methods.Values, s.GetRequiredService<IOptions<GrpcServiceOptions<RpcEndpoints>>>().Value))
            .AddGrpc(options =>
            {
                options.Interceptors.Add<RpcStatusInterceptor>();
                options.Interceptors.Add<RpcAccessInterceptor>();
            })
            .AddServiceOptions<RpcEndpoints>(options => options.SuppressCreatingService = true);
        var provider = collection.BuildServiceProvider();
        services = new() { RequestServices = provider };
        var routes = new Routes(provider);
        routes.MapGrpcService<RpcEndpoints>();
        var endpoints = routes.DataSources.SelectMany(s => s.Endpoints).Cast<RouteEndpoint>()
            .ToLookup(e => e.RoutePattern.Parameters.Count);
        handlers = endpoints[0].ToFrozenDictionary(e => e.RoutePattern.RawText!, e => e.RequestDelegate!, StringComparer.Ordinal);
        unimplemented = endpoints[2].Single().RequestDelegate!; // the one that matches any service and method
    }

    internal Task HandleAsync(HttpContext context)
    {
        context.Features.Set<IServiceProvidersFeature>(services);
        return (handlers.GetValueOrDefault(context.Request.Path.Value ?? "") ?? unimplemented)(context);
    }

    private sealed class Provider(IEnumerable<RpcHandler> methods, GrpcServiceOptions options) : IServiceMethodProvider<RpcEndpoints>
    {
        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<RpcEndpoints> context)
        {
            foreach (var mapped in methods)
            {
                // The package has one limit for a service, and reads it when each method is added.
                (options.MaxReceiveMessageSize, options.MaxSendMessageSize) = (mapped.MaxMessageBytes, mapped.MaxMessageBytes);
                context.AddDuplexStreamingMethod(
                    mapped.Method, [], (_, requests, responses, call) => mapped.Run(requests, responses, call));
            }
        }
    }

    private sealed class Routes(IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() =>
            throw new NotSupportedException("calls go to their handlers without a pipeline");
    }
}
